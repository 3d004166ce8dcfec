// Judges the state of the cluster. The level is "ok" only if nothing is missing, and a data node may fail or is alone by choice.

import { language, plural, t } from "../../lib/language.js";
/** @import { Cluster } from "../../api/types.js" */

/** @typedef {{ level: "ok" | "warn" | "bad", words: string, headline: string }} Health */

/** @param {string[]} names */
export const listed = (names) => new Intl.ListFormat(language).format(names);

/** A data node is given by its id or address, and a gateway by its name. @typedef {{ node: string | number } | string} Member */

/** The list that begins a sentence. The name of a gateway keeps its spelling. @param {Member[]} members */
export const subject = (members) =>
  listed(
    members.map((member, at) =>
      typeof member === "string"
        ? member
        : at
        ? t("node {number}|within a sentence", { number: member.node })
        : t("Node {number}", { number: member.node })
    ),
  );

/** @type {(level: Health["level"], words: string, headline: string) => Health} */
const judged = (level, words, headline) => ({ level, words, headline });

/** `words` fit beside a dot. @param {Cluster} cluster */
export function health(cluster) {
  const { outlook, nodes, witnesses, missing_gateways: silent = [], delays = [], disk_problem: disks, problems } =
    cluster;
  if (!outlook) return judged("bad", t("Cluster down"), t("No data node responds."));
  if (!outlook.can_serve || outlook.too_few_copies) {
    return judged("bad", t("Cluster down"), t("Messages cannot be stored now."));
  }
  if (!nodes.some(({ state }) => state === "primary")) {
    return judged("warn", t("Cluster recovering"), t("The cluster is choosing a new primary."));
  }
  if (disks?.room === "no_texts") return judged("bad", t("Disks full"), `${disks.text}.`);
  const count = nodes.filter(({ state }) => state === "primary" || state === "replica").length;
  const stored = plural(
    count,
    "New messages are stored on only {count} copy.",
    "New messages are stored on {count} copies.",
  );
  const missing = [
    ...nodes.filter(({ state }) => state === "offline").map(({ id, address }) => ({ node: id ?? address })),
    ...new Set([
      ...witnesses.filter(({ state }) => state === "offline").map(({ name, address }) => name ?? address),
      ...silent.map(({ name }) => name),
    ]),
  ];
  if (missing.length) {
    const offline = plural(missing.length, "{names} is offline.", "{names} are offline.", { names: subject(missing) });
    return judged("warn", t("Cluster degraded"), `${offline} ${stored}`);
  }
  if (disks) return judged("warn", t("Disk nearly full"), `${disks.text}.`);
  const aside = delays.filter(({ probation }) => probation).map(({ node }) => ({ node }));
  if (aside.length) {
    const words = plural(aside.length, "{count} machine is set aside", "Machines are set aside");
    const who = plural(aside.length, "{names} is set aside.", "{names} are set aside.", { names: subject(aside) });
    return judged("warn", words, `${who} ${stored}`);
  }
  if (problems?.length) return judged("warn", t("Check the server"), `${problems[0].cause}.`);
  if (nodes.length === 1) return judged("ok", t("Server healthy"), t("All is well: Lockstep runs on one data node."));
  if (!outlook.at_once) {
    return judged(
      "warn",
      t("No spare data node"),
      plural(
        count,
        "Every message is stored on only {count} copy, with no node to spare.",
        "Every message is stored on {count} copies, with no node to spare.",
      ),
    );
  }
  return judged(
    "ok",
    t("Cluster healthy"),
    plural(
      count,
      "All is well: every message is stored on only {count} copy.",
      "All is well: every message is stored on {count} copies.",
    ),
  );
}
