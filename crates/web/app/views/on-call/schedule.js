// The section of a team's schedule: its people in their order, and the time of the handover.

import { startOf } from "../../lib/days.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { locale, rich, t } from "../../lib/language.js";
import { browserZone, showClock } from "../../lib/time.js";
import { nameOf } from "../../store/people.js";
import { fold } from "../../text/found.js";
import { firstName } from "../call/words.js";
import { openMenu } from "../ui/menu.js";
import { choice, choiceButton, openSearch, personSearch, personValue } from "./choose.js";
import { addButton, button, teamSection } from "./parts.js";
import { changedRotation, weekOf, withTurn } from "./rotation.js";
import { saveTeam } from "./saving.js";
import { Strip } from "./strip.js";
import { openOverride } from "./swap.js";
/** @import { OnCallTeam, Rotation } from "../../api/types.js" */
/** @import { Item } from "../ui/menu.js" */

const HALF_HOURS = Array.from({ length: 48 }, (_, at) => new Date(at * 1_800_000).toISOString().slice(11, 16));

/** @param {OnCallTeam} team @param {(latest: Rotation) => Partial<Rotation>} change */
const save = (team, change) =>
  saveTeam(team, ({ rotation }) => ({ rotation: changedRotation(rotation, change(rotation), Date.now()) }));

/** @param {string} zone */
const showZone = (zone) => zone.replaceAll("_", " ");

/** @param {string} typed */
function matchZones(typed) {
  const zones = [...new Set([browserZone(), "UTC", ...Intl.supportedValuesOf("timeZone")])];
  const matches = zones.map((value) => ({ value, content: showZone(value) }));
  return Promise.resolve(matches.filter(({ content }) => fold(content).includes(fold(showZone(typed)))));
}

/** @param {OnCallTeam} team @param {string} user @param {number} index @returns {Item[]} */
function personActions(team, user, index) {
  const count = team.rotation.people.length;
  /** @param {(others: string[]) => string[]} arrange */
  const reorder = (arrange) =>
    save(team, ({ people }) => people[index] === user ? { people: arrange(people.toSpliced(index, 1)) } : {});
  const move = (/** @type {number} */ by) => reorder((others) => others.toSpliced(index + by, 0, user));
  const begin = () => saveTeam(team, ({ rotation }) => ({ rotation: withTurn(rotation, index, Date.now()) }));
  return [
    { label: t("Start their turn now"), icon: "ring", run: begin },
    index > 0 && { label: t("Move earlier"), icon: "back", run: () => move(-1) },
    index < count - 1 && { label: t("Move later"), icon: "forward", run: () => move(1) },
    "-",
    count > 1 && { label: t("Remove"), icon: "delete", danger: true, run: () => reorder((others) => others) },
  ];
}

/** @param {OnCallTeam} team */
function order(team) {
  const { people } = team.rotation;
  /** @param {string} user @param {number} index */
  const entry = (user, index) => {
    const open = (/** @type {HTMLElement} */ anchor) =>
      openMenu(anchor, { label: nameOf(user), items: personActions(team, user, index) });
    const isUnique = people.every((other) => other === user || firstName(other) !== firstName(user));
    const shown = personValue(user, isUnique ? firstName(user) : nameOf(user));
    const token = team.may_edit
      ? button(shown, open, { class: "on-call-value", "aria-haspopup": "menu" })
      : h("span", { class: "on-call-value" }, shown);
    return h("li", { key: user }, index > 0 && icon("forward"), token);
  };
  const add = (/** @type {HTMLElement} */ anchor) =>
    openSearch(
      anchor,
      personSearch(team, people),
      (user) => save(team, ({ people }) => ({ people: [...people, user] })),
    );
  return [
    h("ol", { class: "rota-people", "aria-label": t("Rotation") }, people.map(entry)),
    team.may_edit && button(icon("plus", "s"), add, { class: "tool", "aria-label": t("Add a person") }),
  ];
}

/** @param {OnCallTeam} team */
function handover(team) {
  const { every, starts_on, at, time_zone } = team.rotation;
  const set = (/** @type {keyof Rotation} */ field) =>
    team.may_edit && ((/** @type {string} */ value) => save(team, () => ({ [field]: value })));
  const setZone = set("time_zone");
  const values = {
    often: choice({
      label: t("How often"),
      value: every,
      values: ["day", "week"],
      show: (one) => one === "day" ? t("daily") : t("weekly"),
    }, set("every")),
    day: choice({
      label: t("Day"),
      value: starts_on,
      values: weekOf(starts_on),
      show: (day) => startOf(day).toLocaleDateString(locale, { weekday: "long" }),
    }, set("starts_on")),
    time: choice({
      label: t("Time|of day"),
      value: at,
      values: HALF_HOURS,
      show: (time) => showClock(`2001-01-01T${time}`),
    }, set("at")),
    zone: choiceButton(
      t("Time zone"),
      showZone(time_zone),
      setZone && ((anchor) => openSearch(anchor, { label: t("Time zone"), find: matchZones }, setZone)),
    ),
  };
  return every === "week"
    ? rich("hand over {often} on {day} at {time} in {zone}", values)
    : rich("hand over {often} at {time} in {zone}", values);
}

/** @param {{ team: OnCallTeam }} props */
export const Schedule = ({ team }) =>
  teamSection(
    {
      title: t("Schedule|of shifts"),
      text: t("Who is on call, and when"),
      action: team.may_edit && addButton(t("Add an override"), () => openOverride(team)),
    },
    h("div", { class: "on-call-sentence" }, order(team), h("span", { class: "on-call-sentence" }, handover(team))),
    h(Strip, { team }),
    team.rotation.time_zone !== browserZone() &&
      h("p", { class: "meta" }, t("Shifts are shown in your time zone, {zone}.", { zone: showZone(browserZone()) })),
  );
