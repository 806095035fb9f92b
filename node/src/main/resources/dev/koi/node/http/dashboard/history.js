// Failovers, each as a timeline, and the latest events.

import { byId, clock, duration, element, message, syncChildren } from "./dom.js";

/** What the user has opened or closed. Otherwise only the newest failover is open. @type {Map<string, boolean>} */
const opened = new Map();

/** @param {Failover[]} failovers newest first */
export function showFailovers(failovers) {
  if (failovers.length === 0) return showNote("failovers", "No failover is on record.");
  const items = failovers.map((failover, index) => ({ failover, newest: index === 0 }));
  syncChildren(byId("failovers"), items, ({ failover, newest }) => entry(failover, newest));
}

/** @param {Failover} failover @param {boolean} newest */
function entry(failover, newest) {
  const outage = failover.outageMillis;
  const atLeast = failover.outageIsMinimum ? "at least " : "";
  const open = failover.groupRemoved
    ? element("span", { class: "muted" }, "group removed")
    : element("span", { class: "bad" }, "no master yet");
  const summary = element(
    "summary",
    { "data-focus": `failover ${failover.id}` },
    element("time", {}, clock(new Date(failover.began))),
    element("strong", {}, ` ${failover.group} `),
    `${failover.from ?? "none"} → ${failover.to ?? "none"} `,
    outage === null
      ? open
      : element("span", { class: "muted" }, `${atLeast}${duration(outage)} without a master`),
  );
  const details = element(
    "details",
    (opened.get(failover.id) ?? newest) ? { open: "" } : {},
    summary,
    element(
      "p",
      {},
      ...message(failover.why),
      failover.by && ` Ordered by ${failover.by}${failover.reason ? `: ${failover.reason}` : "."}`,
    ),
    timeline(failover.steps),
  );
  summary.addEventListener("click", () => opened.set(failover.id, !details.hasAttribute("open")));
  return details;
}

/** @param {Step[]} steps */
function timeline(steps) {
  const begin = Math.min(0, ...steps.map((step) => step.startMillis));
  const span = Math.max(1, ...steps.map((step) => step.startMillis + step.durationMillis - begin));
  const rows = steps.map((step) => {
    const bar = element("span", { class: `bar${step.failed ? " failed" : step.service ? " script" : ""}` });
    bar.style.left = `${(99 * (step.startMillis - begin)) / span}%`;
    bar.style.width = `${(99 * step.durationMillis) / span}%`;
    return element(
      "li",
      {},
      element(
        "span",
        {},
        step.service && `${step.service}/`,
        step.name,
        step.node && element("span", { class: "muted" }, ` on ${step.node}`),
      ),
      element("span", { class: "track", title: `begins at ${duration(step.startMillis)}` }, bar),
      element(
        "span",
        { class: step.failed ? "took bad" : "took" },
        step.failed && "failed, ",
        duration(step.durationMillis),
      ),
      step.output && element("samp", {}, step.output),
    );
  });
  return element("ol", { class: "timeline" }, ...rows);
}

/**
 * Takes the given epochs out of a text. Where the sentence needs a noun, "the lease" stands in.
 * @param {string} text @param {Set<string>} epochs
 */
function withoutEpochs(text, epochs) {
  return text
    .replace(/ \(epoch (\d+)\)|, epoch (\d+)(?=$|[:;])/g, (all, a, b) => (epochs.has(a ?? b) ? "" : all))
    .replace(/\bepoch (\d+)/g, (all, number) => (epochs.has(number) ? "the lease" : all));
}

/** @param {ClusterEvent[]} events oldest first */
export function showEvents(events) {
  // The event of an order quotes an epoch that only the events around it have as a value.
  const epochs = new Set(events.map((event) => String(event.epoch)));
  const items = events.toReversed().map(({ id, time, node, why }) => ({
    id,
    at: clock(new Date(time)),
    node,
    why: withoutEpochs(why.startsWith(`${node}: `) ? why.slice(node.length + 2) : why, epochs),
  }));
  syncChildren(byId("events"), items, (event) =>
    element(
      "li",
      {},
      element("time", {}, event.at),
      element("span", {}, element("strong", {}, `${event.node} `), ...message(event.why)),
    ),
  );
}

/** @param {"failovers" | "events"} section @param {string} text */
export function showNote(section, text) {
  const tag = section === "events" ? "li" : "p";
  syncChildren(byId(section), [text], () => element(tag, { class: "muted note" }, ...message(text)));
}
