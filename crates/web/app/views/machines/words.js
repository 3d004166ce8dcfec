// Puts the state of the machines, and their past, into an admin's words.

import { plural, t } from "../../lib/language.js";
import { listed } from "../cluster/health.js";
/** @import { Machine, MachineList, ViewChange } from "../../api/types.js" */

/** A machine that only has a gateway holds no copy. @param {Machine} machine */
const storesMessages = ({ nodes, state }) => nodes.length > 0 && (state === "healthy" || state === "slow");

/** @type {Record<string, (name: string) => string>} */
const STATES = {
  down: (name) => t("{name} is not responding.", { name }),
  set_aside: (name) => t("{name} was set aside.", { name }),
  slow: (name) => t("{name} is slow.", { name }),
  joining: (name) => t("{name} is joining.", { name }),
  drained: (name) => t("{name} is out for maintenance.", { name }),
};

/** @param {Machine[]} machines @param {Machine[]} unhealthy */
function storageOf(machines, unhealthy) {
  const all = machines.filter(({ nodes }) => nodes.length).length;
  const storing = machines.filter(storesMessages).length;
  if (all === 1) return t("Each message is written to its disk before it counts as sent.");
  if (storing === all) {
    return plural(
      all,
      "Each message is stored on {count} machine before it counts as sent.",
      "Each message is stored on {count} machines before it counts as sent.",
    );
  }
  const count = Math.max(storing, 1);
  return unhealthy.length === 1
    ? plural(
      count,
      "Until {name} is back, new messages are stored on {count} machine instead of {all}.",
      "Until {name} is back, new messages are stored on {count} machines instead of {all}.",
      { name: unhealthy[0].name, all },
    )
    : plural(
      count,
      "Until they are back, new messages are stored on {count} machine instead of {all}.",
      "Until they are back, new messages are stored on {count} machines instead of {all}.",
      { all },
    );
}

/** @param {MachineList} list */
export function summary({ machines, problems }) {
  const real = problems.filter(({ kind }) => kind !== "no_backup");
  const unhealthy = machines.filter(({ state }) => state !== "healthy");
  // deno-lint-ignore texts/untranslated
  const stops = real.some(({ kind, id }) => kind === "no_quorum" || id === "disk no_texts");
  const stored = storageOf(machines, unhealthy);
  if (stops) {
    return { level: "bad", headline: t("Your team cannot send messages."), note: t("Nothing that was sent is lost.") };
  }
  if (unhealthy.length) {
    const [{ name, state, host }] = unhealthy;
    const wasSlow = state === "set_aside" && real.some(({ kind, machine }) => kind === "slow" && machine === host);
    const names = listed(unhealthy.map(({ name }) => name));
    const what = unhealthy.length === 1 && wasSlow
      ? t("{name} is slow, and was set aside.", { name })
      : unhealthy.length === 1 && STATES[state]
      ? STATES[state](name)
      : plural(unhealthy.length, "{names} needs attention.", "{names} need attention.", { names });
    const effect = unhealthy.some(({ state }) => state === "slow")
      ? t("Sending takes longer.")
      : t("Your team can work as usual.");
    return { level: "warn", headline: `${what} ${effect}`, note: stored };
  }
  if (real.length) {
    const headline = plural(real.length, "One problem needs your attention.", "{count} problems need your attention.");
    return { level: "warn", headline, note: stored };
  }
  const headline = plural(
    machines.length,
    "All is well. Lockstep runs on one machine.",
    "All is well. Lockstep runs on {count} machines.",
  );
  return { level: "ok", headline, note: stored };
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
  if (whole === stores.length) {
    return {
      title: plural(whole, "Every file has {count} copy", "Every file has {count} copies"),
      text: t("Each machine has them all."),
    };
  }
  const lack = (/** @type {Machine} */ { name, lacking_files: count }) =>
    count
      ? plural(count, "{name} lacks {count} file.", "{name} lacks {count} files.", { name, count })
      : count === 0
      ? ""
      : t("Nothing is known of {name}.", { name });
  return {
    title: whole
      ? plural(whole, "Every file has at least one copy", "Every file has at least {count} copies")
      : t("No machine has all files"),
    text: stores.map(lack).filter(Boolean).join(" "),
  };
}

/** @param {number} seconds */
export function showSpan(seconds) {
  if (seconds >= 2 * 86_400) return plural(Math.floor(seconds / 86_400), "{count} day", "{count} days");
  if (seconds >= 2 * 3_600) return plural(Math.floor(seconds / 3_600), "{count} hour", "{count} hours");
  return seconds >= 60
    ? plural(Math.floor(seconds / 60), "{count} minute", "{count} minutes")
    : plural(Math.round(seconds), "{count} second", "{count} seconds");
}

/**
 * A view change in one sentence. Empty if it only moved a vote, which no admin needs to know.
 * @param {ViewChange} change
 * @param {Machine[]} machines
 */
export function eventOf({ cause, primary, replicas }, machines) {
  const nameOf = (/** @type {number} */ node) =>
    machines.find(({ nodes }) => nodes.length === 1 && nodes[0] === node)?.name ?? t("Node {number}", { number: node });
  const texts = cause.reasons.map(({ kind, who }) => {
    const node = Number(who ?? primary);
    if (Number.isNaN(node)) return "";
    /** @type {Record<string, string>} */
    const words = {
      founded: replicas.length === 1
        ? t("The server started for the first time.")
        : t("The cluster started for the first time."),
      restored: t("A backup was restored."),
      recovered: t("An operator recovered the cluster from one machine."),
      primary_lost: node !== primary
        ? t("{name} stopped answering, and {successor} took over. No message was lost.", {
          name: nameOf(node),
          successor: nameOf(primary),
        })
        : machines.length === 1
        ? t("The server restarted.")
        : t("{name} restarted.", { name: nameOf(node) }),
      set_offline: t("{name} was set aside.", { name: nameOf(node) }),
      node_joined: t("{name} has all messages, and takes part.", { name: nameOf(node) }),
      stopped: t("{name} was stopped.", { name: nameOf(node) }),
      removed: t("{name} was removed.", { name: nameOf(node) }),
      drained: t("{name} was taken out for maintenance.", { name: nameOf(node) }),
    };
    return words[kind] ?? "";
  });
  return texts.filter(Boolean).join(" ");
}
