// A card for each machine, with the values that were measured.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { showSize } from "../files/describe.js";
import { showSpan } from "./words.js";
/** @import { Machine } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */

/** The tag of each state, and the line below the name. @type {Record<string, string[]>} */
const STATES = {
  healthy: ["Healthy", "Ready to take over"],
  slow: ["Slow", "Holds the others up"],
  set_aside: ["Set aside", "Catching up"],
  joining: ["Joining", "Copying the data"],
  drained: ["Paused", "Out for maintenance"],
  down: ["Down", "Does not answer"],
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
  const role = leads ? "Leads the others" : state === "healthy" && !machine.nodes.length ? "Only serves people" : note;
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
      h("span", { class: `tag ${isWell ? "good" : "warn"}` }, icon(isWell ? "check" : "alert", "s"), word),
    ),
    h(
      "dl",
      null,
      fact("People connected", people, (count) => `${count || "None"}${count && isHere ? ", including you" : ""}`),
      // A replica is some entries behind while people write, but has stored them all.
      fact("Messages", lag, (count) => isWell || !count ? "Up to date" : `${count.toLocaleString()} changes behind`),
      fact("Files", lacking, (count) => count ? `${count.toLocaleString()} to copy` : "All"),
      fact("Time to write to disk", flushUs, (us) => `${Math.ceil(us / 1_000)} ms`, (flushUs ?? 0) > FLUSH_US_MAX),
      fact("Address", state === "down" ? machine.host : null, (host) => host),
    ),
  );
}

/** @param {{ machine: Machine }} props */
function Single({ machine }) {
  const { running_s: runningS, disk_bytes: diskBytes } = machine;
  const free = (/** @type {number} */ bytes) => [
    showSize(bytes),
    diskBytes ? h("span", { class: "meta" }, ` of ${showSize(diskBytes)}`) : null,
  ];
  return h(
    "section",
    { class: "machine single", "data-testid": "machine", "data-state": machine.state, "aria-label": machine.name },
    head(machine, typeof runningS === "number" ? `Running for ${showSpan(runningS)}` : ""),
    h(
      "dl",
      null,
      fact("People connected", machine.people, (count) => count.toLocaleString()),
      fact("Messages", machine.messages_bytes, showSize),
      fact("Files", machine.files_bytes, showSize),
      fact("Free on the disk", machine.free_bytes, free),
    ),
  );
}

/** @param {{ machines: Machine[] }} props */
export const Cards = ({ machines }) =>
  machines.length === 1
    ? h(Single, { machine: machines[0] })
    : h("div", { class: "machines" }, machines.map((machine) => h(Card, { key: machine.host, machine })));
