// The timeline of an alert, between the replies of its thread, and its export.

import { get, getOrNull } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useMemo } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { listed, rich, richPlural, t } from "../../lib/language.js";
import { signal } from "../../lib/signal.js";
import { paced } from "../../store/alerts.js";
import { message as messageOf } from "../../store/messages.js";
import { firstName } from "../call/words.js";
import { Clock } from "../people/author.js";
import { showWhen } from "../times/when.js";
import { attempt } from "../ui/toast.js";
import { b } from "./parts.js";
import { dotted, severityName, someNames, wayName } from "./words.js";
/** @import { AlertDetails, AlertMoment } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */

/** @typedef {[sign: IconName, words: Child, note?: string]} Reported */

const DOWNLOAD_MS = 60_000;

/** Of the open thread. */
export const details = signal(/** @type {AlertDetails | null} */ (null));

/** @param {AlertMoment} moment @returns {Reported} */
function describeStep({ type, user, people, ways, target, step, round }) {
  const names = someNames(people);
  const note = dotted([
    user && t("Escalated by {name}", { name: firstName(user) }),
    round && round > 1 && t("Round {round}", { round }),
    listed(ways.map(wayName)),
  ]);

  if (type === "skipped") {
    if (!names) {
      return ["mute", rich("<b>Skipped</b> step {step}", { b, step }), dotted([t("Nobody can be paged"), note])];
    }
    const reason = t("No device can ring {names}", { names });
    return ["mute", rich("Step {step} rang <b>only the open web app</b>", { b, step }), dotted([reason, note])];
  }
  if (step !== 1) return ["escalate", rich("Escalated to <b>{names}</b>", { b, names }), note];
  if (target === "on_call") return ["ring", rich("Rang <b>{names}</b>, on call", { b, names }), note];
  return ["ring", rich("Rang <b>{names}</b>", { b, names }), note];
}

/** @type {Record<string, string>} */
const CAUSES = {
  news: t("The alert got worse"),
  timeout: t("The acknowledgement has timed out"),
  snooze: t("The snooze has ended"),
  pause: t("The pause has ended"),
  source: t("The source took the acknowledgement back"),
  settings: t("The source now rings for low severities"),
  still_firing: t("The source reports that the alert still fires"),
};

/** @param {AlertMoment} moment */
const membersOf = ({ members, count }) => listed(members ?? [], count ?? 0);

/** @param {AlertMoment} moment @returns {Reported} */
function describeFirings(moment) {
  const rise = moment.severity ? t("Severity rose to {severity}", { severity: severityName(moment) }) : "";
  if (!moment.count) return ["warning", b([rise])];
  const names = moment.members?.length ? membersOf(moment) : moment.count;
  return ["warning", b([t("New: {names}", { names })]), rise];
}

/** Null for a type of a later release. @param {AlertMoment} moment @param {string} origin @returns {Reported | null} */
function describe(moment, origin) {
  const name = moment.user ? firstName(moment.user) : origin;
  const way = listed(moment.ways.filter((one) => one !== "page").map(wayName));
  const names = someNames(moment.people);
  const until = moment.until ? t("Until {when}", { when: showWhen(moment.until, true) }) : "";
  switch (moment.type) {
    case "fired":
      return ["warning", rich("<b>Fired</b> by {name}", { b, name })];
    case "rang":
    case "skipped":
      return describeStep(moment);
    case "repeated":
      return [
        "retry",
        richPlural(moment.count ?? 1, "Fired <b>{count} more time</b>", "Fired <b>{count} more times</b>", { b }),
        t("Nobody was paged again"),
      ];
    case "acknowledged":
      return ["taken", b([t("{name} acknowledged", { name })]), way];
    case "unanswered":
      return ["warning", b([t("Nobody has answered")]), t("No step follows")];
    case "resolved":
      return [
        "ok",
        b([moment.restore ? t("Ended by the restore of a backup") : t("{name} resolved it", { name })]),
        way,
      ];
    case "news":
      return describeFirings(moment);
    case "recovered":
      return ["ok", t("Recovered: {names}", { names: membersOf(moment) })];
    case "restarted":
      return ["retry", b([t("The policy started again")]), CAUSES[moment.cause ?? ""]];
    case "snoozed":
      return ["clock", b([t("{name} snoozed it", { name })]), until];
    case "paused":
      return ["mute", t("Its source is paused"), until];
    case "low":
      return ["mute", t("Low severity, so nobody is paged")];
    case "handover":
      return ["ring", rich("Rang <b>{names}</b>, on call", { b, names }), dotted([t("Handover|of a shift"), way])];
    case "rang_owner":
      return ["ring", rich("Rang <b>{names}</b>", { b, names }), dotted([t("Had acknowledged"), way])];
    case "accepted":
      return ["check", t("The ring for {names} was accepted by {way}", { names, way })];
    case "refused":
      return ["mute", t("The ring for {names} was refused by {way}", { names, way })];
    case "untaken":
      return ["mute", b([t("No device took the ring")]), t("The next step fires early")];
    default:
      return null;
  }
}

/** @param {{ moment: AlertMoment, id: string }} props */
function Moment({ moment, id }) {
  const first = messageOf(id);
  const description = first && describe(moment, first.alert?.source ?? firstName(first.user));
  if (!description) return null;

  const [sign, words, note] = description;
  return h(
    "div",
    { class: "alert-moment", "data-testid": "alert-moment", "data-type": moment.type },
    icon(sign),
    h("p", null, words, note && h("span", { class: "meta" }, note)),
    h(Clock, { at: moment.at }),
  );
}

/**
 * Inserts the moments by their times. Those beyond the shown part of a long thread are left out.
 * @param {{ id: string, at: number, author: string, row?: Child }[]} items
 * @param {string} id of the alert @param {{ reachesStart: boolean, reachesEnd: boolean }} shown
 */
export function addMoments(items, id, { reachesStart, reachesEnd }) {
  if (details.value?.alert.id !== id) return;
  const from = reachesStart ? -Infinity : items[0]?.at ?? Infinity;
  const until = reachesEnd ? Infinity : items.at(-1)?.at ?? -Infinity;

  // The timeline keeps its order, also if a new primary's clock is behind.
  let at = -Infinity;
  for (const [number, moment] of details.value.timeline.entries()) {
    at = Math.max(at, Date.parse(moment.at));
    if (at < from || at > until) continue;
    const key = `moment-${number}`;
    const item = { id: key, at, author: key, row: h(Moment, { key, moment, id }) };
    items.splice(items.findLastIndex((other) => other.at <= at) + 1, 0, item);
  }
}

/** @param {string} id */
async function save(id) {
  const { name, markdown } = await get(`/v1/alerts/${id}/export`);
  const href = URL.createObjectURL(new Blob([markdown], { type: "text/markdown" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_MS);
}

/** Keeps `details` current while the thread is open. @param {string} id */
function useDetails(id) {
  const own = useMemo(() => ({ isOpen: true }), [id]);
  const load = useMemo(() =>
    paced(async () => {
      const next = await getOrNull(`/v1/alerts/${id}`);
      if (next && own.isOpen) details.value = next;
    }), [id]);

  useEffect(() => void load(), [id, messageOf(id)?.alert?.revision]);
  useEffect(() => () => own.isOpen = false, [id]);
}

/** The button in the thread's bar. It also loads the timeline. @param {{ id: string }} props */
export function TimelineTool({ id }) {
  useDetails(id);
  const label = t("Export the timeline");
  const onClick = () => attempt(save(id));
  return h("button", { type: "button", class: "tool", title: label, "aria-label": label, onClick }, icon("download"));
}
