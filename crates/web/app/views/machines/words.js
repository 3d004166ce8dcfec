// Puts the state of the machines, and their past, into an admin's words.

import { listed } from "../cluster/health.js";
/** @import { Machine, MachineList, ViewChange } from "../../api/types.js" */

/** @param {number} count @param {string} noun */
const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** A machine that only has a gateway holds no copy. @param {Machine} machine */
const storesMessages = ({ nodes, state }) => nodes.length > 0 && (state === "healthy" || state === "slow");

/** @type {Record<string, string>} */
const STATES = {
  down: "does not answer",
  set_aside: "was set aside",
  slow: "is slow",
  joining: "is joining",
  drained: "is out for maintenance",
};

/** @param {MachineList} list */
export function summary({ machines, problems }) {
  const real = problems.filter(({ kind }) => kind !== "no_backup");
  const troubled = machines.filter(({ state }) => state !== "healthy");
  const all = machines.filter(({ nodes }) => nodes.length).length;
  const storing = machines.filter(storesMessages).length;
  const stops = real.some(({ kind, id }) => kind === "no_quorum" || id === "disk no_texts");
  const stored = all === 1
    ? "Each message is written to its disk before it counts as sent."
    : storing === all
    ? `Each message is stored on ${all} machines before it counts as sent.`
    : `Until ${troubled.length === 1 ? `${troubled[0].name} is` : "they are"} back, new messages are stored on ${
      counted(Math.max(storing, 1), "machine")
    } instead of ${all}.`;
  if (stops) {
    return { level: "bad", headline: "Your team cannot send messages.", note: "Nothing that was sent is lost." };
  }
  if (troubled.length) {
    const [{ name, state, host }] = troubled;
    const wasSlow = state === "set_aside" && real.some(({ kind, machine }) => kind === "slow" && machine === host);
    const what = troubled.length > 1
      ? `${listed(troubled.map(({ name }) => name))} need attention`
      : `${name} ${wasSlow ? "is slow, and " : ""}${STATES[state]}`;
    const effect = troubled.some(({ state }) => state === "slow")
      ? "Sending takes longer"
      : "Your team can work as usual";
    return { level: "warn", headline: `${what}. ${effect}.`, note: stored };
  }
  if (real.length) {
    const headline = `${real.length === 1 ? "One problem needs" : `${real.length} problems need`} your attention.`;
    return { level: "warn", headline, note: stored };
  }
  const count = machines.length === 1 ? "one machine" : `${machines.length} machines`;
  return { level: "ok", headline: `All is well. Lockstep runs on ${count}.`, note: stored };
}

/**
 * How many copies the files have, and who lacks some. Null for a single machine, and while nothing is measured.
 * @param {Machine[]} machines
 */
export function fileCopies(machines) {
  const stores = machines.filter(({ nodes }) => nodes.length);
  const measured = stores.filter(({ lacking_files: count }) => typeof count === "number");
  const whole = measured.filter(({ lacking_files: count }) => !count).length;
  if (stores.length < 2 || !measured.length) return null;
  if (whole === stores.length) return { title: `Every file has ${whole} copies`, text: "Each machine has them all." };
  const lack = (/** @type {Machine} */ { name, lacking_files: count }) =>
    count ? `${name} lacks ${counted(count, "file")}.` : count === 0 ? "" : `Nothing is known of ${name}.`;
  return {
    title: whole
      ? `Every file has at least ${whole === 1 ? "one copy" : `${whole} copies`}`
      : "No machine has all files",
    text: stores.map(lack).filter(Boolean).join(" "),
  };
}

/** @param {number} seconds */
export function showSpan(seconds) {
  if (seconds >= 2 * 86_400) return counted(Math.floor(seconds / 86_400), "day");
  if (seconds >= 2 * 3_600) return counted(Math.floor(seconds / 3_600), "hour");
  return seconds >= 60 ? counted(Math.floor(seconds / 60), "minute") : counted(Math.round(seconds), "second");
}

/**
 * A view change in one sentence. Empty if it only moved a vote, which no admin needs to know.
 * @param {ViewChange} change
 * @param {Machine[]} machines
 */
export function eventOf({ cause, primary, replicas }, machines) {
  const nameOf = (/** @type {number} */ node) =>
    machines.find(({ nodes }) => nodes.length === 1 && nodes[0] === node)?.name ?? `Node ${node}`;
  const texts = cause.reasons.map(({ kind, who }) => {
    const node = Number(who ?? primary);
    if (Number.isNaN(node)) return "";
    /** @type {Record<string, string>} */
    const words = {
      founded: `The ${replicas.length === 1 ? "server" : "cluster"} started for the first time.`,
      restored: "A backup was restored.",
      recovered: "An operator recovered the cluster from one machine.",
      primary_lost: node !== primary
        ? `${nameOf(node)} stopped answering, and ${nameOf(primary)} took over. No message was lost.`
        : `${machines.length === 1 ? "The server" : nameOf(node)} restarted.`,
      set_offline: `${nameOf(node)} was set aside.`,
      node_joined: `${nameOf(node)} has all messages, and takes part.`,
      stopped: `${nameOf(node)} was stopped.`,
      removed: `${nameOf(node)} was removed.`,
      drained: `${nameOf(node)} was taken out for maintenance.`,
    };
    return words[kind] ?? "";
  });
  return texts.filter(Boolean).join(" ");
}
