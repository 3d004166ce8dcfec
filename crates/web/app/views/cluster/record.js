// Puts the record of a view change into words and durations. Nothing is said that the record does not contain.

import { sentence } from "../../api/client.js";
import { plural, t } from "../../lib/language.js";
import { listed, subject } from "./health.js";
import { noticeOf } from "./signs.js";
/** @import { ViewChange } from "../../api/types.js" */

/** @typedef {{ name: string, title: string, ms: number | null, text: string }} Step */

/** Data nodes have numbers, and the name of a gateway is never one. @param {string} voter */
export const isNode = (voter) => /^\d+$/.test(voter);

/** For a label. @param {string} voter */
export const titleOf = (voter) => (isNode(voter) ? t("Node {number}", { number: voter }) : voter);

/** @param {string} voter */
const named = (voter) => (isNode(voter) ? t("node {number}|within a sentence", { number: voter }) : voter);

/** @param {ViewChange} change */
export const lostPrimary = ({ cause }) => cause.reasons.find(({ kind }) => kind === "primary_lost")?.who;

/** A primary that has only restarted needs no successor. @param {ViewChange} change */
export const isFailover = (change) => ![undefined, String(change.primary)].includes(lostPrimary(change) ?? undefined);

/** @param {ViewChange} change */
export const isFailure = ({ cause }) =>
  cause.reasons.some(({ kind }) => ["primary_lost", "set_offline"].includes(kind));

/** The voters that the new view leaves out. @param {ViewChange} change */
export function leavers({ cause, replicas, witnesses }) {
  const staying = [...replicas.map(String), ...witnesses];
  const concerned = [...cause.reasons.flatMap(({ who }) => who ?? []), ...cause.unheard];
  return [...new Set(concerned)].filter((voter) => !staying.includes(voter));
}

/** @param {ViewChange} change */
const isRestart = (change) => lostPrimary(change) === String(change.primary);

/** @param {ViewChange} change */
const isAlone = (change) => change.replicas.length === 1 && !leavers(change).length;

/** The record's own text for a restart speaks of a lost primary. @param {ViewChange} change */
export function causeOf(change) {
  if (!isRestart(change)) return sentence(change.cause.text);
  return isAlone(change) ? t("The server restarted") : t("Node {number} restarted", { number: change.primary });
}

/** @param {ViewChange} change */
export function headline(change) {
  const { primary, stall_ms: ms } = change;
  if (isRestart(change)) {
    return isAlone(change) ? t("The server restarted.") : t("Node {number} restarted.", { number: primary });
  }
  if (!isFailover(change)) return `${causeOf(change)}.`;
  const lost = lostPrimary(change) ?? "";
  return typeof ms === "number"
    ? t("Node {lost} was lost. Node {successor} took over in {ms} ms.", { lost, successor: primary, ms })
    : t("Node {lost} was lost. Node {successor} took over.", { lost, successor: primary });
}

/** @param {ViewChange} change */
export function pauseOf({ stall_ms: ms }) {
  if (typeof ms !== "number") return t("The pause of writes is not known");
  return ms ? t("Writes paused for {ms} ms", { ms }) : t("Writes did not pause");
}

/** @param {ViewChange} change */
function served({ primary: number, stall_ms: ms }) {
  if (typeof ms !== "number") {
    return t("Node {number} served as the primary. The pause of writes is not known.", { number });
  }
  return ms
    ? t("Node {number} served as the primary. Writes paused for {ms} ms.", { number, ms })
    : t("Node {number} served as the primary. Writes did not pause.", { number });
}

/** @param {ViewChange} change */
function noticed(change) {
  const { seen_by: seen, text } = change.cause;
  if (!seen.length) return `${sentence(text)}.`;
  return [...new Set(seen.map(({ sign }) => sign))].map((sign) => {
    const voters = seen.filter((one) => one.sign === sign).map(({ voter }) => isNode(voter) ? { node: voter } : voter);
    return noticeOf(sign, voters.length, subject(voters), lostPrimary(change));
  }).join(" ");
}

/** @param {...(number | null | undefined)} parts */
const sum = (...parts) =>
  parts.reduce((all, ms) => (all === null || typeof ms !== "number" ? null : (all ?? 0) + ms), 0) ?? null;

/** @param {ViewChange} change @returns {Step[]} */
export function stepsOf(change) {
  const { decision, phases, cause, view } = change;
  const votes = (/** @type {string[]} */ voters) => ({ got: voters.length, voters: listed(voters.map(named)) });
  const promised = decision
    ? plural(
      decision.votes,
      "Node {number} asked, and got {got} of {count} votes, enough: {voters}.",
      "Node {number} asked, and got {got} of {count} votes, enough: {voters}.",
      { number: `${cause.asked_by}`, ...votes(decision.promised) },
    )
    : t("Not recorded.");
  const accepted = decision
    ? plural(
      decision.votes,
      "View {view} got {got} of {count} votes, enough: {voters}.",
      "View {view} got {got} of {count} votes, enough: {voters}.",
      { view, ...votes(decision.accepted) },
    )
    : t("Not recorded.");
  return [
    { name: "noticed", title: t("Noticed|step of a failover"), ms: sum(phases?.suspect_ms), text: noticed(change) },
    {
      name: "promised",
      title: t("Promised|step of a failover"),
      ms: sum(phases?.trial_ms, phases?.promise_ms),
      text: promised,
    },
    { name: "accepted", title: t("Accepted|step of a failover"), ms: sum(phases?.accept_ms), text: accepted },
    {
      name: "serving",
      title: t("Serving|step of a failover"),
      ms: sum(phases?.finish_ms, phases?.serve_ms),
      text: served(change),
    },
  ];
}
