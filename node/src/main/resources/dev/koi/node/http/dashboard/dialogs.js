// The details of a group or node, and the orders about them. Each order is previewed before it is given.

import { ApiError, hasToken, order, read, setToken } from "./api.js";
import { button, byId, clock, element, message, restoreFocus } from "./dom.js";
import { nodeNotes } from "./matrix.js";

const dialog = /** @type {HTMLDialogElement} */ (byId("dialog"));

/** The control that opened the dialog; its element may have been replaced since. */
let opener = "";
dialog.addEventListener("close", () => restoreFocus(opener));

/** Returns the part below the title. @param {string} title @param {...import("./dom.js").Child} content */
function show(title, ...content) {
  const body = element("div", {}, ...content);
  const heading = element("h2", { id: "dialog-title", tabindex: "-1" }, title);
  dialog.replaceChildren(
    element(
      "div",
      { class: "title-row" },
      heading,
      button("Close", () => dialog.close()),
    ),
    body,
  );
  if (!dialog.open) {
    opener = document.activeElement?.getAttribute("data-focus") ?? "";
    dialog.showModal();
  }
  heading.focus();
  return body;
}

/** @param {unknown} error */
function failure(error) {
  if (!(error instanceof ApiError)) throw error;
  return element("p", { class: "bad", role: "alert" }, ...message(error.message));
}

/** @param {string[]} titles @param {import("./dom.js").Child[][]} rows */
function table(titles, rows) {
  return element(
    "table",
    {},
    element("thead", {}, element("tr", {}, ...titles.map((title) => element("th", { scope: "col" }, title)))),
    element(
      "tbody",
      {},
      ...rows.map((row) => element("tr", {}, ...row.map((cell) => element("td", {}, cell)))),
    ),
  );
}

/** @param {Problem} problem */
export function problemItem(problem) {
  return element(
    "li",
    {},
    problem.node ? element("strong", {}, `${problem.node}: `) : null,
    ...message(problem.text),
    problem.next && element("div", {}, "Next: ", ...message(problem.next)),
  );
}

/** @param {() => void} then */
export function askForToken(then) {
  const input = /** @type {HTMLInputElement} */ (
    element("input", { type: "password", required: "", autocomplete: "off" })
  );
  const form = element(
    "form",
    {},
    element("label", {}, "Token ", input),
    element("button", { class: "primary" }, "Use token"),
  );
  const help =
    "Create one on a node with `koi token create --role operator`. It is kept until this tab closes.";
  const result = element("div");
  show("Enter a token", element("p", {}, ...message(help)), form, result);
  input.focus();
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    setToken(input.value.replace(/[^!-~]/g, ""));
    try {
      await read("local");
      dialog.close();
      then();
    } catch (error) {
      result.replaceChildren(failure(error));
    }
  });
}

/** @param {Group} group @param {Status} status */
export async function openGroup(group, status) {
  if (!hasToken()) return askForToken(() => openGroup(group, status));
  const { name } = group;
  const since = group.since ? ` since ${clock(new Date(group.since))}` : "";
  const body = show(
    `Group ${name}`,
    element("p", { class: "muted" }, `${group.phase}${since}, epoch ${group.epoch ?? "none"}`),
  );
  try {
    /** @type {{groups: Explanation[]}} */
    const {
      groups: [why],
    } = await read("why", { group: name });
    const rows = why.nodes.map(({ node, eligible, reason }) => {
      const replica = group.replication?.replicas.find((each) => each.node === node);
      const lag =
        replica &&
        `Replica: ${replica.state}, position ${replica.position ?? "unknown"}, lag ${replica.lag ?? "unknown"}`;
      const said = (status.nodes.find((each) => each.name === node)?.services ?? [])
        .filter((service) => service.group === name && service.message)
        .map((service) => element("samp", {}, `${service.name}: ${service.message}`));
      const move = () => preview(`Move ${name} to ${node}`, "move", { group: name, node });
      return [
        node,
        element("div", {}, ...message(reason), lag ? element("small", {}, lag) : null, ...said),
        eligible && node !== group.master && button(`Move to ${node}`, move),
      ];
    });
    body.append(
      element("p", {}, ...message(why.why)),
      element("ul", { class: "blockers" }, ...why.blockers.map(problemItem)),
      table(["Node", "State", "Action"], rows),
      element(
        "p",
        { class: "actions" },
        maintenanceButton(group.maintenance !== null, name, { group: name }),
      ),
    );
  } catch (error) {
    body.append(failure(error));
  }
}

/** @param {ClusterNode} node @param {Status} status */
export function openNode(node, status) {
  if (!hasToken()) return askForToken(() => openNode(node, status));
  const { name } = node;
  const held = status.groups.filter((group) => group.master === name).map((group) => group.name);
  const state = node.state === "Slave" ? "Standby" : node.state;
  const facts = [state, nodeNotes(node, status), node.address, node.version && `koi ${node.version}`];
  show(
    `Node ${name}`,
    element("p", { class: "muted" }, facts.filter(Boolean).join(" · ")),
    element("p", {}, held.length ? `Master of ${held.join(", ")}.` : "Master of no group."),
    element(
      "p",
      { class: "actions" },
      node.drained
        ? button("Undrain", () => give(`Undrain ${name}`, "undrain", { node: name }))
        : button("Drain", () => preview(`Drain ${name}`, "drain", { node: name })),
      maintenanceButton(node.maintenance !== null, name, { node: name }),
      button("What if it fails?", () => preview(`If ${name} fails`, "kill", { node: name })),
    ),
  );
}

/** @param {boolean} on @param {string} name @param {Record<string, string>} scope */
function maintenanceButton(on, name, scope) {
  return on
    ? button("End maintenance", () =>
        give(`End maintenance of ${name}`, "maintenance", { ...scope, on: false }),
      )
    : button("Start maintenance", () => preview(`Start maintenance of ${name}`, "maintenance", scope));
}

/** @param {string} title @param {"move" | "drain" | "maintenance" | "kill"} action @param {Record<string, string>} scope */
async function preview(title, action, scope) {
  const body = show(title, element("p", { class: "muted" }, "This is a preview. Nothing has changed."));
  try {
    /** @type {Simulation} */
    const simulation = await read("simulate", { action, ...scope });
    const moves = simulation.moves.map((move) => [
      move.group,
      move.from ?? "none",
      move.to ?? "none",
      move.why,
    ]);
    body.append(
      element("p", {}, ...message(simulation.summary)),
      element(
        "ul",
        { class: "blockers" },
        ...simulation.warnings.map((text) => problemItem({ text, next: null })),
      ),
      moves.length ? table(["Group", "From", "To", "Why"], moves) : "",
    );
  } catch (error) {
    body.append(failure(error));
    return;
  }
  if (action === "kill") return;
  const reason = /** @type {HTMLInputElement} */ (element("input", { type: "text", maxlength: "200" }));
  const form = element(
    "form",
    {},
    element("label", {}, "Reason (optional) ", reason),
    element("button", { class: "primary" }, title),
  );
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    give(title, action, {
      ...scope,
      on: action === "maintenance" || undefined,
      reason: reason.value || undefined,
    });
  });
  body.append(form);
}

/** @param {string} title @param {string} route @param {object} parameters */
async function give(title, route, parameters) {
  const progress = element(
    "p",
    { role: "status", class: "result" },
    "In progress. Closing this does not cancel it.",
  );
  const body = show(title, progress);
  try {
    progress.replaceChildren(...message((await order(route, parameters)).message));
  } catch (error) {
    const unknown = error instanceof ApiError && error.status === 0;
    body.replaceChildren(failure(error), unknown ? "The order may have been carried out all the same." : "");
  }
}
