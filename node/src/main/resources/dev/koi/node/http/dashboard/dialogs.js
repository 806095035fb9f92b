// The details of a group or node, and the orders about them. Each order is previewed or confirmed.

import { advisedOrders, commandsIn } from "./advice.js";
import { ApiError, hasToken, lacksRole, learnRole, order, read, setToken, simulate } from "./api.js";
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

/** @param {Problem} problem @param {string | null} group the one that it is about, if that is known */
export function problemItem(problem, group = null) {
  const code = problem.code ? element("small", {}, ` [${problem.code}]`) : null;
  if (problem.effect) {
    const where = problem.node ? `Effect on ${problem.node}: ` : "Effect: ";
    return element("li", { class: "effect" }, where, ...message(problem.text), code);
  }
  return element(
    "li",
    problem.notice ? { class: "is-notice" } : {},
    problem.notice ? "Notice: " : null,
    problem.node ? element("strong", {}, `${problem.node}: `) : null,
    ...message(problem.text),
    code,
    problem.next && element("div", {}, "Next: ", ...message(problem.next)),
    adviceButtons(problem.commands ?? [], { node: problem.node, group }),
  );
}

/** @param {string[]} commands @param {{node?: string | null, group?: string | null}} about */
function adviceButtons(commands, about) {
  const buttons = advisedOrders(commands, about).map((advised) =>
    forRole(
      advised.role,
      button(advised.label, () => confirmOrder(advised), { "data-focus": `order ${advised.label}` }),
    ),
  );
  return buttons.length > 0 && element("div", { class: "actions advice" }, ...buttons);
}

/** Disables a button that the token may not use. @param {Role} role @param {HTMLElement} control */
function forRole(role, control) {
  if (!lacksRole(role)) return control;
  control.setAttribute("disabled", "");
  return element("span", {}, control, element("small", {}, `needs the role ${role}`));
}

/** @param {import("./advice.js").AdvisedOrder} advised */
async function confirmOrder(advised) {
  if (!hasToken()) return askForToken(() => confirmOrder(advised));
  const { route, parameters, open, warning } = advised;
  const title = advised.label.replace(/…$/, "");
  const body = show(title, element("p", { class: "muted" }, "Nothing has changed yet."));
  const form = /** @type {HTMLFormElement} */ (element("form"));
  try {
    /** @type {Status | null} */
    const status = open.length ? await read("status", { summary: "true" }) : null;
    if (status && open.includes("group")) form.append(choice("Group", "group", status.groups));
    if (status && open.includes("node")) form.append(choice("Node", "node", status.nodes));
  } catch (error) {
    body.append(failure(error));
    return;
  }
  if (warning) {
    const box = element("input", { type: "checkbox", required: "" });
    form.append(element("label", { class: "bad warning" }, box, ` I confirm: ${warning}`));
  }
  const previewed = route === "move" || route === "drain";
  const reason = element("input", { type: "text", name: "reason", maxlength: "200" });
  reason.toggleAttribute("required", route === "confirm-dead");
  form.append(
    previewed
      ? ""
      : element("label", {}, route === "confirm-dead" ? "How it is known " : "Reason (optional) ", reason),
    forRole(advised.role, element("button", { class: "primary" }, previewed ? "Preview" : title)),
  );
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    const entered = Object.fromEntries([...new FormData(form)].filter(([, value]) => value !== ""));
    const all = { ...parameters, ...entered };
    const chosen = open.reduce((text, name) => text.replace(`a ${name}`, String(entered[name])), title);
    if (previewed) preview(chosen, route, /** @type {Record<string, string>} */ (all));
    else give(chosen, route, all);
  });
  body.append(form);
  if (previewed && open.length === 0) form.requestSubmit();
}

/** @param {string} label @param {string} name @param {{name: string}[]} items */
function choice(label, name, items) {
  const options = ["", ...items.map((item) => item.name)].map((value) => element("option", { value }, value));
  return element("label", {}, `${label} `, element("select", { name, required: "" }, ...options));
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
      await learnRole();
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
      const movable = eligible && node !== group.master;
      return [
        node,
        element("div", {}, ...message(reason), lag ? element("small", {}, lag) : null, ...said),
        movable ? button(`Move to ${node}`, move) : adviceButtons(commandsIn(reason), { node, group: name }),
      ];
    });
    body.append(
      element("p", {}, ...message(why.why)),
      element("ul", { class: "blockers" }, ...why.blockers.map((blocker) => problemItem(blocker, name))),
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
        ? forRole(
            "operator",
            button("Undrain", () => give(`Undrain ${name}`, "undrain", { node: name })),
          )
        : button("Drain", () => preview(`Drain ${name}`, "drain", { node: name })),
      maintenanceButton(node.maintenance !== null, name, { node: name }),
      button("What if it fails?", () => preview(`If ${name} fails`, "kill", { node: name })),
    ),
    node.state === "Stopped" && adviceButtons([`koi start ${name}`], {}),
  );
}

/** @param {boolean} on @param {string} name @param {Record<string, string>} scope */
function maintenanceButton(on, name, scope) {
  return on
    ? forRole(
        "operator",
        button("End maintenance", () =>
          give(`End maintenance of ${name}`, "maintenance", { ...scope, on: false }),
        ),
      )
    : button("Start maintenance", () => preview(`Start maintenance of ${name}`, "maintenance", scope));
}

/** @param {string} title @param {"move" | "drain" | "maintenance" | "kill"} action @param {Record<string, string>} scope */
async function preview(title, action, scope) {
  const body = show(title, element("p", { class: "muted" }, "This is a preview. Nothing has changed."));
  try {
    const simulation = await simulate({ action, ...scope });
    const moves = simulation.moves.map((move) => [
      move.group,
      move.from ?? "none",
      move.to ?? "none",
      move.why,
    ]);
    const warnings = [...(simulation.impacts ?? []).map(({ text }) => `${text}.`), ...simulation.warnings];
    body.append(
      element("p", {}, ...message(simulation.summary)),
      element(
        "ul",
        { class: "blockers" },
        ...warnings.map((text) => problemItem({ text, next: null, commands: commandsIn(text) })),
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
    forRole("operator", element("button", { class: "primary" }, title)),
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
    if (error instanceof ApiError) body.append(adviceButtons(commandsIn(error.message), {}) || "");
  }
}
