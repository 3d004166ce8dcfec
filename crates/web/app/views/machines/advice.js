// One problem with its cause and its remedy, and the dialogs that name an operator's commands.

import { sentence } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { showNumber, t } from "../../lib/language.js";
import { showClock, showDay } from "../../lib/time.js";
import { openDialog } from "../ui/dialog.js";
import { copy } from "../ui/form.js";
import { FLUSH_US_MAX } from "./cards.js";
import { COMMANDS } from "./commands.js";
/** @import { ClusterProblem, Machine, MachineList, ViewChange } from "../../api/types.js" */

/** @type {Record<string, string>} */
const TITLES = {
  no_quorum: t("About the cluster"),
  disk: t("About the disks"),
  bucket: t("About the bucket for files"),
  backup: t("About the backups"),
  certificate: t("About a certificate"),
  mail: t("About email"),
  app: t("About an app"),
  dns: t("About the DNS"),
  upgrade: t("About the upgrade"),
  settings: t("About the settings"),
  lost_writes: t("About lost messages"),
  on_call: t("About an on-call team"),
  unanswered: t("About unanswered alerts"),
};

/** A text between backticks is a command. @param {string} text */
export const withCode = (text) => text.split("`").map((part, place) => place % 2 ? h("code", null, part) : part);

/** Only an operator may change where data goes, so the web app explains and does not act. @param {string} title @param {string[]} steps */
export const showSteps = (title, steps) =>
  openDialog({ title }, () => h("ol", { class: "operator-steps" }, steps.map((step) => h("li", null, withCode(step)))));

export const ADDING = [
  t("Install the same release of Lockstep on the new machine."),
  t("On a machine that runs, type {command}.", { command: COMMANDS.joinCode }),
  t("On the new machine, type the command that this prints."),
  t("Add the new machine's address to the team's name in the DNS."),
];

/** @param {Machine} machine */
const showReplacement = ({ name, host }) =>
  showSteps(t("Replace {machine}", { machine: name }), [
    t("On another machine, type {command}.", { command: COMMANDS.remove(host) }),
    t("Delete the address of {machine} from the DNS.", { machine: name }),
    ...ADDING,
  ]);

/** As in `flush_history_us`. */
const PERIOD_MS = 120_000;

/** The times of a machine's writes to its disk, if any was slow. @param {Machine} machine */
function chart({ flush_history_us: times }) {
  const longest = Math.max(...times);
  const label = t("Time to write to disk: up to {ms} ms", { ms: showNumber(Math.ceil(longest / 1_000)) });
  const bar = (/** @type {number} */ us) =>
    h("i", { class: us > FLUSH_US_MAX ? "warn" : us ? "measured" : null, style: { height: `${100 * us / longest}%` } });
  const begin = new Date(Date.now() - times.length * PERIOD_MS).toISOString();
  return longest > FLUSH_US_MAX && h(
    "figure",
    { class: "flushes" },
    h("div", { role: "img", "aria-label": label, title: label }, times.map(bar)),
    h("figcaption", { class: "meta" }, h("span", null, showClock(begin)), h("span", null, t("Now"))),
  );
}

/** @param {{ problem: ClusterProblem, list: MachineList, changes: ViewChange[] }} props */
export function Advice({ problem, list, changes }) {
  const machine = list.machines.find(({ host }) => host === problem.machine);
  const title = !machine ? TITLES[problem.kind] ?? t("About the files") : t("About {machine}", {
    machine: machine.name === machine.host ? machine.name : `${machine.name} (${machine.host})`,
  });
  const isOut = (/** @type {ViewChange} */ { replicas }) => machine?.nodes.some((node) => !replicas.includes(node));
  // The changes are the newest first, so this is the one that took the machine out.
  const since = changes[changes.findIndex((change) => !isOut(change)) - 1]?.at;
  const flushes = problem.kind === "slow" && machine && chart(machine);
  const part = (/** @type {string} */ heading, /** @type {any[]} */ ...content) =>
    h("div", null, h("h4", null, heading), content);
  const report = () => copy(JSON.stringify(list, null, 2));
  return h(
    "section",
    { class: "box advice", "data-testid": "problem", "data-kind": problem.kind },
    h("h3", null, title),
    part(t("Why"), h("p", { lang: "en" }, withCode(`${sentence(problem.cause)}.`))),
    (since || flushes) &&
      part(t("Since when"), since && h("p", null, `${showDay(since)}, ${showClock(since)}.`), flushes),
    part(
      t("What to do"),
      h("p", { lang: "en" }, withCode(problem.remedy.replace(/[^`]$/, "$&."))),
      h(
        "div",
        { class: "row" },
        machine && list.machines.length > 1 &&
          h(
            "button",
            { type: "button", class: "button s", onClick: () => showReplacement(machine) },
            t("Replace {machine}…", { machine: machine.name }),
          ),
        h("button", { type: "button", class: "tool worded", onClick: report }, icon("copy"), t("Copy a report")),
      ),
    ),
  );
}
