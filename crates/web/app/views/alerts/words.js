// The words and the times that the views of alerts share.

import { listed, plural, t } from "../../lib/language.js";
import { signal } from "../../lib/signal.js";
import { showWeekday } from "../../lib/time.js";
import { findTeam, peopleOf, shiftAt, teamTitle } from "../../store/on-call.js";
import { person } from "../../store/people.js";
import { me } from "../../store/session.js";
import { firstName, showLength } from "../call/words.js";
import { showWhen } from "../times/when.js";
/** @import { Alert, Shift } from "../../api/types.js" */

const TICK_MS = 10_000;
const DAY_S = 86_400;
const NAMES_MAX = 3;

const ticks = signal(0);

export const keepTime = () => setInterval(() => ticks.value += 1, TICK_MS);

/** The present time. Its caller is drawn again as time passes. */
export function now() {
  void ticks.value;
  return Date.now();
}

/** @type {Record<string, string>} */
const STATES = { firing: t("Firing"), acknowledged: t("Acknowledged"), resolved: t("Resolved") };

/** @type {Record<string, string>} */
const WAYS = {
  page: t("Web app|way to ring"),
  push: t("Web push"),
  // deno-lint-ignore texts/untranslated
  pushover: "Pushover",
  mail: t("Email"),
  webhook: t("Webhook"),
  api: "API",
};

/** @type {Record<string, string>} */
const SEVERITIES = {
  info: t("Info|severity"),
  low: t("Low|severity"),
  warning: t("Warning|severity"),
  high: t("High|severity"),
  critical: t("Critical|severity"),
};

/** @param {Pick<Alert, "state" | "silence">} alert */
export const stateName = ({ state, silence }) => silence?.kind === "snoozed" ? t("Snoozed|alert") : STATES[state];

/** @param {{ severity?: string | null }} alert */
export const severityName = ({ severity }) => severity ? SEVERITIES[severity] ?? severity : "";

/** The end of an acknowledgement, a snooze or a pause. @param {Alert} alert */
export const silenceWords = ({ silence }) =>
  silence ? t("Rings again {when}", { when: showWhen(silence.until, true) }) : "";

/** @param {Alert} alert */
export function firingWords({ members }) {
  const names = (members ?? []).filter((member) => member.new).map(({ name }) => name);
  return names.length ? t("New: {names}", { names: names.join("; ") }) : "";
}

/** @param {string} way */
export const wayName = (way) => WAYS[way] ?? way;

/** "14 s", "2 h 5 min" or "3 days". @param {number} seconds */
export function lasted(seconds) {
  if (seconds < 59.5) return t("{seconds} s", { seconds: Math.max(0, Math.round(seconds)) });
  if (seconds < 2 * DAY_S) return showLength(seconds * 1_000);
  return plural(Math.round(seconds / DAY_S), "{count} day", "{count} days");
}

/** How long an alert is or was open. @param {Alert} alert */
export const ageOf = ({ opened_at, resolved }) =>
  lasted(((resolved ? Date.parse(resolved.at) : now()) - Date.parse(opened_at)) / 1_000);

/** @param {string} instant */
export const untilWords = (instant) => t("Until {when}", { when: showWhen(instant, true) });

/** @param {Shift} shift */
export function gapWords({ from, until, user }) {
  if (user && Date.parse(from) <= now()) {
    return t("{name} cannot be paged until {when}", { name: firstName(user), when: showWhen(until, true) });
  }
  if (user) return t("{name} cannot be paged from {day}", { name: firstName(user), day: showWeekday(from) });
  if (Date.parse(from) <= now()) return t("Nobody is on call until {when}", { when: showWhen(until, true) });

  // A change of the clocks makes a day one hour longer.
  const isOneDay = (Date.parse(until) - Date.parse(from)) / 1_000 <= DAY_S + 3_600;
  return isOneDay
    ? t("Nobody is on call on {day}", { day: showWeekday(from) })
    : t("Nobody is on call from {first} to {last}", { first: showWeekday(from), last: showWeekday(until) });
}

/** @param {string[]} people */
export const someNames = (people, name = firstName) => listed(people.slice(0, NAMES_MAX).map(name), people.length);

/** @param {unknown[]} parts */
export const dotted = (parts) => parts.filter(Boolean).join(" · ");

/** @param {Alert} alert */
export const firedWords = ({ count }) => count > 1 ? plural(count, "Fired {count} time", "Fired {count} times") : "";

/** "Critical · Payments · Grafana · Fired 3 times". @param {Alert} alert */
export const factsOf = (alert) => dotted([severityName(alert), teamTitle(alert.team), alert.source, firedWords(alert)]);

/** @param {Alert} alert */
export function ringingWords({ ringing, unanswered, team, low, silence }) {
  if (low) return t("Low severity, so nobody is paged");
  if (silence?.kind === "paused") return t("Its source is paused");
  if (ringing.includes(me())) return t("Ringing you");
  if (unanswered) return t("Nobody has answered");

  const rung = ringing.filter((user) => !person(user).disabled);
  if (!rung.length) return t("Nobody can be paged");

  const names = someNames(rung);
  const isSilent = rung.every((user) => findTeam(team)?.unreachable.includes(user));
  return isSilent ? t("No device can ring {names}", { names }) : t("Ringing {names}", { names });
}

/** The one person whom the next step would ring at a time. @param {Alert} alert @param {number} ms */
function nextPerson({ team: key, next_step: step }, ms) {
  const team = findTeam(key);
  return team && step && step.target !== "everybody" ? peopleOf(team, step, ms)[0] : step?.user;
}

/** @param {Alert} alert */
export function nextWords(alert) {
  if (alert.low) return t("It rings if its severity rises");
  if (!alert.next_step) return silenceWords(alert) || t("No step follows");

  const at = Date.parse(alert.next_step.at);
  const time = lasted((at - now()) / 1_000);
  const user = nextPerson(alert, at);
  if (alert.next_step.target === "everybody") return t("Everybody is next, in {time}", { time });
  if (user && alert.ringing.includes(user)) return t("Next step in {time}", { time });
  if (user === me()) return t("You are next, in {time}", { time });
  return user ? t("{name} is next, in {time}", { name: firstName(user), time }) : t("Next step in {time}", { time });
}

/** "You are on call · Priya is next, in 3 min". @param {Alert} alert */
export function turnWords(alert) {
  const team = findTeam(alert.team);
  return dotted([team && shiftAt(team, now())?.user === me() && t("You are on call"), nextWords(alert)]);
}

/** @param {Alert} alert */
export function escalateWords(alert) {
  if (alert.next_step?.target === "everybody") return t("Escalate to everybody now");

  const next = nextPerson(alert, now());
  return next && next !== me() ? t("Escalate to {name} now", { name: firstName(next) }) : t("Escalate");
}

/** How a resolved alert has ended. @param {Alert} alert */
export function endWords(alert) {
  const { user, restore } = alert.resolved ?? {};
  const time = ageOf(alert);
  if (restore) return t("Ended by the restore of a backup");
  if (user) return t("By {name}, after {time}", { name: firstName(user), time });
  return alert.origin === "heartbeat" ? t("Came back after {time}", { time }) : t("After {time}", { time });
}

/** Whether the card has each typed word, in any case. @param {Alert} alert @param {string} typed */
export function hasWords({ title, text, source, labels, members }, typed) {
  const parts = [title, text, source, ...labels.map(({ value }) => value), ...(members ?? []).map(({ name }) => name)];
  const all = parts.join("\n").toLowerCase();
  return typed.toLowerCase().split(/\s+/).every((word) => all.includes(word));
}
