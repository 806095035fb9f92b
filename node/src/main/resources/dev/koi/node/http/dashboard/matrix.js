// The table of groups by nodes.

import { button, byId, element, setText, syncChildren } from "./dom.js";

/** With more nodes than this, cells show a symbol instead of a word. */
const MAX_WIDE_NODES = 7;
const COMPACT = new Intl.NumberFormat("en", { notation: "compact" });

/** @type {Record<string, string>} */
const SYMBOLS = { master: "M", standby: "S", failed: "!", busy: "…", unheard: "?", idle: "○" };

/** @typedef {{kind: string, label: string, lag: number | null}} Cell */

/**
 * @param {Group} group @param {ClusterNode} node
 * @param {Service[] | undefined} services those of the group on the node, except ones that are well;
 *   undefined if the node does not run it
 * @returns {Cell}
 */
function cell(group, node, services) {
  const replica = group.replication?.replicas.find((each) => each.node === node.name);
  /** @param {string} kind @param {string} label */
  const as = (kind, label) => ({ kind, label, lag: kind === "standby" ? (replica?.lag ?? null) : null });
  const holds = (group.master ?? group.lastHolder) === node.name;
  if (!holds && !replica && !services) return as("absent", "");
  if (node.state === "Disconnected") return as("unheard", "Not heard");
  if (holds) return group.phase === "Promoted" ? as("master", "Master") : as("busy", group.phase);
  if (services?.some((service) => service.failed)) return as("failed", "Failed");
  if (replica && ["follow-failed", "wiped", "diverged"].includes(replica.state))
    return as("failed", replica.state);
  if (replica && ["joining", "not-following"].includes(replica.state)) return as("busy", replica.state);
  const unready = services?.find((service) => !["Started", "Promoted"].includes(service.state));
  return unready ? as(unready.action ? "busy" : "idle", unready.state) : as("standby", "Standby");
}

/** Groups without a master come first, then those that have a fault. @param {Group} group @param {Cell[]} cells */
function urgency(group, cells) {
  if (group.phase !== "Promoted") return 0;
  return cells.some((each) => each.kind === "failed") || group.standbys === 0 ? 1 : 2;
}

/**
 * @param {Status} status
 * @param {Map<string, Service[]>} placed by "GROUP NODE", the stopped services of each group that a node runs
 * @param {string} filter
 * @param {{group: (name: string) => void, node: (name: string) => void}} open
 */
export function showMatrix(status, placed, filter, open) {
  const compact = status.nodes.length > MAX_WIDE_NODES;
  byId("matrix").classList.toggle("compact", compact);
  byId("legend").hidden = !compact;
  const heads = status.nodes.map((node) => ({ name: node.name, notes: nodeNotes(node, status) }));
  syncChildren(byId("nodes"), ["Group", "Master", ...heads], (head) =>
    typeof head === "string"
      ? element("th", { scope: "col" }, head)
      : element(
          "th",
          { scope: "col", class: "node" },
          button(head.name, () => open.node(head.name), { class: "link", "data-focus": `node ${head.name}` }),
          element("small", {}, head.notes),
        ),
  );
  const services = status.nodes.map((node) => Map.groupBy(node.services, (service) => service.group));
  const rows = status.groups
    .filter((group) => group.name.toLowerCase().includes(filter) || group.master?.toLowerCase() === filter)
    .map((group) => {
      const cells = status.nodes.map((node, index) =>
        cell(group, node, services[index].get(group.name) ?? placed.get(`${group.name} ${node.name}`)),
      );
      const { name, master, phase } = group;
      return {
        name,
        master,
        phase,
        last: master === null && phase !== "Granted" ? group.lastHolder : null,
        held: group.maintenance !== null,
        urgency: urgency(group, cells),
        cells,
        compact,
      };
    })
    .sort((a, b) => a.urgency - b.urgency || a.name.localeCompare(b.name, "en", { numeric: true }));
  const served = status.groups.filter((group) => group.phase === "Promoted").length;
  const shown = rows.length < status.groups.length ? `; ${rows.length} shown` : "";
  setText(byId("group-count"), `${served} of ${status.groups.length} have a master${shown}`);
  syncChildren(byId("groups"), rows, (row) =>
    element(
      "tr",
      { "data-group": row.name },
      element(
        "th",
        { scope: "row" },
        button(row.name, () => open.group(row.name), { class: "link", "data-focus": `group ${row.name}` }),
        row.held && element("small", {}, "maintenance"),
      ),
      row.phase === "Promoted"
        ? element("td", { class: "master-name" }, row.master)
        : element(
            "td",
            { class: "master-name bad" },
            `none (${row.phase.toLowerCase()})`,
            row.last ? element("small", {}, `${row.last} was the last`) : null,
          ),
      ...row.cells.map((each) => element("td", {}, each.kind !== "absent" && chip(each, row.compact))),
    ),
  );
}

/** @param {Cell} state @param {boolean} compact */
function chip(state, compact) {
  const lag = state.lag === null ? "" : `lag ${COMPACT.format(state.lag)}`;
  const label = `${state.label} ${lag}`.trim();
  const attributes = { class: `chip ${state.kind}${state.lag ? " lagging" : ""}` };
  return compact
    ? element("span", { ...attributes, role: "img", "aria-label": label, title: label }, SYMBOLS[state.kind])
    : element("span", attributes, state.label, lag && element("small", {}, ` ${lag}`));
}

/** @param {ClusterNode} node @param {Status} status */
export function nodeNotes(node, status) {
  const notes = [
    node.name === status.leader && "leader",
    node.state === "Disconnected" && "not heard",
    !node.runner && "witness",
    node.drained && "drained",
    node.maintenance && "maintenance",
  ];
  return notes.filter(Boolean).join(", ");
}
