// A card for each machine, with the values that were measured.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, rich, showNumber, t } from "../../lib/language.js";
import { showSize } from "../files/describe.js";
import { showSpan } from "./words.js";
/** @import { Machine } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */

/** The tag of each state, and the line below the name. @type {Record<string, string[]>} */
const STATES = {
  healthy: [t("Healthy"), t("Ready to take over")],
  slow: [t("Slow"), t("Holds the others up")],
  set_aside: [t("Set aside|state"), t("Catching up")],
  joining: [t("Joining"), t("Copying the data")],
  drained: [t("Paused"), t("Out for maintenance")],
  down: [t("Down|machine"), t("Not responding")],
};
/** A slower disk is marked. */
export const FLUSH_US_MAX = 100_000;

/**
 * @template T
 * @param {string} title
 * @param {T | null | undefined} value
 * @param {(value: T) => Child} show
 * @param {boolean} [warns]
 */
const fact = (title, value, show, warns) =>
  value !== null && value !== undefined &&
  h("div", null, h("dt", null, title), h("dd", { class: warns ? "warn" : null }, show(value)));

/** @param {Machine} machine @param {string} note @param {Child} [tag] */
const head = ({ name }, note, tag) =>
  h(
    "header",
    null,
    h("span", { class: "tile" }, icon("node")),
    h("div", { class: "grow" }, h("h3", { class: "cut" }, name), h("p", { class: "meta" }, note)),
    tag,
  );

/** @param {{ machine: Machine }} props */
function Card({ machine }) {
  const { state, leads, people, is_here: isHere, lag, lacking_files: lacking, flush_us: flushUs } = machine;
  const [word, note] = STATES[state] ?? [state, ""];
  const role = leads
    ? t("Leads the others")
    : state === "healthy" && !machine.nodes.length
    ? t("Only serves people")
    : note;
  const isWell = state === "healthy";
  return h(
    "section",
    {
      class: `machine${leads ? " leads" : ""}`,
      "data-testid": "machine",
      "data-state": state,
      "aria-label": machine.name,
    },
    head(
      machine,
      role,
      h("span", { class: `tag ${isWell ? "good" : "warn"}` }, icon(isWell ? "check" : "warning", "s"), word),
    ),
    h(
      "dl",
      null,
      fact(
        t("People connected"),
        people,
        (count) =>
          !count
            ? t("None|people")
            : isHere
            ? plural(count, "{count}, including you", "{count}, including you", { count })
            : `${count}`,
      ),
      // A replica is some entries behind while people write, but has stored them all.
      fact(
        t("Messages"),
        lag,
        (count) =>
          isWell || !count ? t("Up to date") : plural(count, "{count} change behind", "{count} changes behind"),
      ),
      fact(
        t("Files"),
        lacking,
        (count) => count ? plural(count, "{count} to copy", "{count} to copy|files") : t("All|files"),
      ),
      fact(
        t("Time to write to disk"),
        flushUs,
        (us) => t("{ms} ms", { ms: Math.ceil(us / 1_000) }),
        (flushUs ?? 0) > FLUSH_US_MAX,
      ),
      fact(t("Address"), state === "down" ? machine.host : null, (host) => host),
    ),
  );
}

/** @param {{ machine: Machine }} props */
function Single({ machine }) {
  const { running_s: runningS, disk_bytes: diskBytes } = machine;
  const free = (/** @type {number} */ bytes) =>
    diskBytes
      ? rich("{free} <small>of {total}</small>", {
        free: showSize(bytes),
        total: showSize(diskBytes),
        small: (text) => h("span", { class: "meta" }, text),
      })
      : showSize(bytes);
  return h(
    "section",
    { class: "machine single", "data-testid": "machine", "data-state": machine.state, "aria-label": machine.name },
    head(machine, typeof runningS === "number" ? t("Running for {duration}", { duration: showSpan(runningS) }) : ""),
    h(
      "dl",
      null,
      fact(t("People connected"), machine.people, (count) => showNumber(count)),
      fact(t("Size of messages"), machine.messages_bytes, showSize),
      fact(t("Size of files"), machine.files_bytes, showSize),
      fact(t("Free on the disk"), machine.free_bytes, free),
    ),
  );
}

/** @param {{ machines: Machine[] }} props */
export const Cards = ({ machines }) =>
  machines.length === 1
    ? h(Single, { machine: machines[0] })
    : h("div", { class: "machines" }, machines.map((machine) => h(Card, { key: machine.host, machine })));
