// What the loss of each node and zone, or of the gateway, would do: `koi simulate --all`.

import { ApiError, hasToken, simulate } from "./api.js";
import { byId, duration, element, message, syncChildren } from "./dom.js";

const COMPACT = new Intl.NumberFormat("en", { notation: "compact" });

export async function refreshLosses() {
  if (!hasToken()) return show("Enter a token to see what the loss of each node would do.", []);
  try {
    const simulation = await simulate({ action: "all" });
    show(simulation.summary, simulation.losses);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    show("There is no forecast, because no leader of this release with a quorum answers.", []);
  }
}

/** @param {string} summary @param {Loss[]} losses */
function show(summary, losses) {
  syncChildren(byId("losses-summary"), [summary], (text) => element("span", {}, ...message(text)));
  byId("losses-table").hidden = losses.length === 0;
  syncChildren(byId("losses"), losses, row);
}

/** @param {Loss} loss */
function row(loss) {
  const stops = loss.service === "stops";
  const risky = loss.writesAtRisk === "unlimited" || loss.otherData === "at risk";
  return element(
    "tr",
    {},
    element("th", { scope: "row" }, loss.kind === "node" ? loss.lost : `${loss.kind} ${loss.lost}`),
    element("td", stops ? { class: "bad" } : {}, loss.service),
    element("td", {}, stops ? "-" : outage(loss)),
    element("td", risky ? { class: "bad" } : {}, writes(loss)),
    element("td", {}, ...message(loss.why.join(" "))),
  );
}

/** @param {Loss} loss */
function writes(loss) {
  if (loss.writesAtRisk === "limited") return `up to ${COMPACT.format(loss.maxLag ?? 0)}`;
  if (loss.writesAtRisk !== "none") return loss.writesAtRisk;
  return loss.otherData === "at risk" ? "unreplicated" : (loss.otherData ?? "unknown");
}

/** @param {Loss} loss */
function outage(loss) {
  if (loss.outageMillis === null) return "none";
  return `${loss.outageIsMinimum ? "at least " : ""}${duration(loss.outageMillis)}`;
}
