// Chooses the boxes of a drawing: for the cluster as it is, and for each step of a replay.

import { sentence } from "../../api/client.js";
import { plural, t } from "../../lib/language.js";
import { isNode, leavers, lostPrimary, titleOf } from "./record.js";
/** @import { Cluster, ViewChange } from "../../api/types.js" */
/** @import { Part, Scene } from "./drawing.js" */

/** @type {Record<string, string>} */
const NODE_STATES = {
  primary: t("Primary|node"),
  replica: t("Replica"),
  syncing: t("Syncing"),
  drained: t("Drained|node"),
  offline: t("Offline"),
};
/** @type {Record<string, string>} */
const WITNESS_STATES = { voting: t("Witness · voting"), waiting: t("Witness · waiting") };
/** @type {Record<string, string>} */
const STEP_WORDS = {
  noticed: t("noticed|step of a failover"),
  promised: t("promised|step of a failover"),
  accepted: t("accepted|step of a failover"),
};

/** @param {string} state */
const showState = (state) => NODE_STATES[state] ?? sentence(state);

/** @param {string[]} voters */
const sorted = (voters) => [...new Set(voters)].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));

/** Gateways behind one proxy share an address, so the browser's own may be unknown. @param {Cluster} cluster */
function ownGateway({ gateways }) {
  const having = (/** @type {"origin" | "port"} */ part) =>
    gateways.filter(({ url }) => URL.canParse(url) && new URL(url)[part] === location[part]);
  return [having("origin"), having("port"), gateways].find((found) => found.length === 1)?.[0].name;
}

/** @param {Cluster} cluster @returns {Scene} */
export function liveScene(cluster) {
  const { witnesses, view, sync } = cluster;
  const silent = cluster.missing_gateways ?? [];
  const names = sorted([...cluster.gateways, ...witnesses, ...silent].flatMap(({ name }) => name ?? []));
  const gateways = names.map((name) => {
    const witness = witnesses.find((known) => known.name === name)?.state;
    const state = witness ?? (silent.some((known) => known.name === name) ? "offline" : "none");
    const note = state === "offline" ? t("Offline") : witness ? WITNESS_STATES[witness] ?? witness : t("Does not vote");
    const hooks = { "data-testid": "witness", "data-name": name, "data-state": witness ?? "none" };
    return { voter: name, title: name, state, note, hooks };
  });
  // A node has no id here if neither it nor any member responds.
  const known = cluster.nodes.toSorted((a, b) => (a.id ?? 0) - (b.id ?? 0));
  const nodes = known.map(({ id, address, state, lag }) => {
    const percent = sync && sync.node === id ? sync.percent : null;
    const more = typeof percent === "number"
      ? ` · ${percent}%`
      : lag
      ? ` · ${plural(lag, "{count} behind", "{count} behind|changes", { count: lag })}`
      : lag === 0 && state === "replica"
      ? ` · ${t("up to date")}`
      : "";
    const hooks = { "data-testid": "node", "data-id": id, "data-state": state, "data-lag": lag ?? "" };
    return {
      voter: String(id ?? address),
      title: id ? t("Node {number}", { number: id }) : address,
      state,
      note: showState(state) + more,
      lag,
      hooks,
    };
  });
  return { gateways, nodes, middle: view ? String(view.primary) : undefined, own: ownGateway(cluster) };
}

/** The voters that act in a step. @param {ViewChange} change @param {string} step */
export function actors({ cause, decision }, step) {
  if (step === "noticed") return cause.seen_by.map(({ voter }) => voter);
  return (step === "promised" || step === "accepted" ? decision?.[step] : null) ?? [];
}

/**
 * @param {ViewChange} change
 * @param {ViewChange | undefined} before The record of the previous view, if it is kept.
 * @param {string} step
 * @returns {Scene}
 */
export function replayScene(change, before, step) {
  const gone = leavers(change);
  const acting = actors(change, step);
  const isOver = step === "serving";
  const old = lostPrimary(change) ?? (before && String(before.primary));
  const middle = isOver ? String(change.primary) : old;
  const members = [change, before].flatMap((view) => (view ? [...view.replicas.map(String), ...view.witnesses] : []));
  /** @param {string} voter @returns {Part} */
  const part = (voter) => {
    const isLost = gone.includes(voter) || (!isOver && voter === lostPrimary(change));
    const state = isLost ? "offline" : voter === middle ? "primary" : isNode(voter) ? "replica" : "voting";
    const role = state === "primary" && voter !== old
      ? t("New primary")
      : state === "voting"
      ? t("Witness")
      : showState(state);
    const isMarked = acting.includes(voter);
    const note = isMarked ? `${role} · ${STEP_WORDS[step]}` : role;
    return { voter, title: titleOf(voter), state, note, isMarked };
  };
  const parts = sorted([...members, ...gone]).map(part);
  return {
    gateways: parts.filter(({ voter }) => !isNode(voter)),
    nodes: parts.filter(({ voter }) => isNode(voter)),
    middle,
  };
}
