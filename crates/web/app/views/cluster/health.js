// Judges the state of the cluster. The level is "ok" only if nothing is missing, and a data node may fail or is alone by choice.

/** @import { Cluster } from "../../api/types.js" */

/** @typedef {{ level: "ok" | "warn" | "bad", words: string, headline: string }} Health */

/** @param {string[]} names */
export const listed = (names) => new Intl.ListFormat("en").format(names);

/** @param {string[]} names */
const subject = (names) => `${listed(names).replace(/^node /, "Node ")} ${names.length === 1 ? "is" : "are"}`;

/** @type {(level: Health["level"], words: string, headline: string) => Health} */
const judged = (level, words, headline) => ({ level, words, headline });

/** `words` fit beside a dot. @param {Cluster} cluster */
export function health(cluster) {
  const { outlook, nodes, witnesses, missing_gateways: silent = [], delays = [], disk_problem: disks, problems } =
    cluster;
  if (!outlook) return judged("bad", "Cluster down", "No data node answers.");
  if (!outlook.can_serve || outlook.too_few_copies) {
    return judged("bad", "Cluster down", "Messages cannot be stored now.");
  }
  if (!nodes.some(({ state }) => state === "primary")) {
    return judged("warn", "Cluster recovering", "The cluster is choosing a new primary.");
  }
  if (disks?.room === "no_texts") return judged("bad", "Disks full", `${disks.text}.`);
  const count = nodes.filter(({ state }) => state === "primary" || state === "replica").length;
  const copies = count === 1 ? "only 1 copy" : `${count} copies`;
  const missing = new Set([
    ...nodes.filter(({ state }) => state === "offline").map(({ id, address }) => `node ${id ?? address}`),
    ...witnesses.filter(({ state }) => state === "offline").map(({ name, address }) => name ?? address),
    ...silent.map(({ name }) => name),
  ]);
  if (missing.size) {
    return judged(
      "warn",
      "Cluster degraded",
      `${subject([...missing])} offline. New messages are stored on ${copies}.`,
    );
  }
  if (disks) return judged("warn", "Disk nearly full", `${disks.text}.`);
  const aside = delays.filter(({ probation }) => probation).map(({ node }) => `node ${node}`);
  if (aside.length) {
    const words = `${aside.length === 1 ? "1 machine is" : "Machines are"} set aside`;
    return judged("warn", words, `${subject(aside)} set aside. New messages are stored on ${copies}.`);
  }
  if (problems?.length) return judged("warn", "Needs attention", `${problems[0].cause}.`);
  if (nodes.length === 1) return judged("ok", "Server healthy", "All is well: Lockstep runs on one data node.");
  if (!outlook.at_once) {
    return judged("warn", "No spare data node", `Every message is stored on ${copies}, with no node to spare.`);
  }
  return judged("ok", "Cluster healthy", `All is well: every message is stored on ${copies}.`);
}
