// Puts the record of a view change into words and durations. Nothing is said that the record does not contain.

import { sentence } from "../../api/client.js";
import { listed } from "./health.js";
/** @import { ViewChange } from "../../api/types.js" */

/** @typedef {{ name: string, title: string, ms: number | null, text: string }} Step */

/** Data nodes have numbers, and the name of a gateway is never one. @param {string} voter */
export const isNode = (voter) => /^\d+$/.test(voter);

/** @param {string} voter */
export const named = (voter) => (isNode(voter) ? `node ${voter}` : voter);

/** The name of a gateway keeps its spelling. @param {string} text */
const begun = (text) => text.replace(/^node /, "Node ");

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

/** The record's own text for a restart speaks of a lost primary. @param {ViewChange} change */
export function causeOf(change) {
  const { cause, primary, replicas } = change;
  if (lostPrimary(change) !== String(primary)) return sentence(cause.text);
  return replicas.length === 1 && !leavers(change).length ? "The server restarted" : `Node ${primary} restarted`;
}

/** @param {ViewChange} change */
export function headline(change) {
  const lost = lostPrimary(change);
  if (!isFailover(change)) return `${causeOf(change)}.`;
  const time = typeof change.stall_ms === "number" ? ` in ${change.stall_ms} ms` : "";
  return `Node ${lost} was lost. Node ${change.primary} took over${time}.`;
}

/** @param {ViewChange} change */
export function pauseOf({ stall_ms: ms }) {
  if (typeof ms !== "number") return "The pause of writes is not known";
  return ms ? `Writes paused for ${ms} ms` : "Writes did not pause";
}

/** @type {Record<string, (lost: string) => string>} */
const SIGNS = {
  reset: (lost) => `the connection to ${lost} broke`,
  silent: (lost) => `${lost} was silent`,
  stepped_down: (lost) => `${lost} had stepped down`,
  restarted: (lost) => `${lost} had restarted`,
};

/** @param {ViewChange} change */
function noticed(change) {
  const { seen_by: seen, text } = change.cause;
  if (!seen.length) return `${sentence(text)}.`;
  const lost = named(lostPrimary(change) ?? "the primary");
  return [...new Set(seen.map(({ sign }) => sign))].map((sign) => {
    const voters = listed(seen.filter((one) => one.sign === sign).map(({ voter }) => named(voter)));
    return `${begun(voters)} noticed that ${SIGNS[sign]?.(lost) ?? `${lost} failed (${sign})`}.`;
  }).join(" ");
}

/** @param {...(number | null | undefined)} parts */
const sum = (...parts) =>
  parts.reduce((all, ms) => (all === null || typeof ms !== "number" ? null : (all ?? 0) + ms), 0) ?? null;

/** @param {ViewChange} change @returns {Step[]} */
export function stepsOf(change) {
  const { decision, phases, cause, view, primary } = change;
  const votes = (/** @type {string[]} */ voters) =>
    `${voters.length} of ${decision?.votes} votes, enough: ${listed(voters.map(named))}.`;
  const promised = decision ? `Node ${cause.asked_by} asked, and got ${votes(decision.promised)}` : "Not recorded.";
  const accepted = decision ? `View ${view} got ${votes(decision.accepted)}` : "Not recorded.";
  const serving = `Node ${primary} served as the primary. ${pauseOf(change)}.`;
  return [
    { name: "noticed", title: "Noticed", ms: sum(phases?.suspect_ms), text: noticed(change) },
    { name: "promised", title: "Promised", ms: sum(phases?.trial_ms, phases?.promise_ms), text: promised },
    { name: "accepted", title: "Accepted", ms: sum(phases?.accept_ms), text: accepted },
    { name: "serving", title: "Serving", ms: sum(phases?.finish_ms, phases?.serve_ms), text: serving },
  ];
}
