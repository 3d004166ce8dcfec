// On-call in the frame of the web app: the header of a team's channel, the user's own shift, and the number of alerts.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, rich, showCapped, t } from "../../lib/language.js";
import { isSameDay } from "../../lib/time.js";
import { alertCounts } from "../../store/alerts.js";
import { allTeams, dutyAt, shiftAt, teamPath, teamsIn } from "../../store/on-call.js";
import { nameOf } from "../../store/people.js";
import { me } from "../../store/session.js";
import { showDayAhead, showWhen } from "../times/when.js";
import { Avatar } from "../ui/avatar.js";
import { openMenu } from "../ui/menu.js";
import { openPaging } from "./page.js";
import { b } from "./parts.js";
import { dotted, now, someNames, untilWords } from "./words.js";
/** @import { OnCallTeam } from "../../api/types.js" */

/** Red for firing alerts. Without one, it counts the open ones in grey. */
export function AlertCount() {
  const { open, firing } = alertCounts.value;
  const label = firing
    ? plural(firing, "{count} firing", "{count} firing|alerts")
    : plural(open, "{count} open", "{count} open|alerts");
  const marks = { "data-testid": "alerts-count", "data-state": firing ? "firing" : "acknowledged" };
  return open > 0 &&
    h("span", { class: "count alert-count", role: "img", "aria-label": label, ...marks }, showCapped(firing || open));
}

/** "On call until Monday", or nothing. */
export function ownDuty() {
  const own = allTeams().map((team) => dutyAt(team, now())).filter(({ user }) => user === me());
  if (!own.length) return;

  const end = Math.max(...own.map(({ relief }) => relief ? Date.parse(relief.from) : Infinity));
  if (end === Infinity) return t("You are on call");
  const at = new Date(end).toISOString();
  return t("On call until {day}", { day: isSameDay(at, now()) ? showWhen(at, true) : showDayAhead(at) });
}

/** @param {OnCallTeam[]} teams */
const peopleOnCall = (teams) => [...new Set(teams.flatMap((team) => shiftAt(team, now())?.user ?? []))];

/** @param {string[]} people */
const onCallWords = (people) =>
  people.length ? rich("On call: <b>{names}</b>", { b, names: someNames(people) }) : t("Nobody is on call");

/** @param {OnCallTeam} team */
function dutyLine(team) {
  const { user, relief } = dutyAt(team, now());
  const words = dotted([team.title, user ? nameOf(user) : t("Nobody is on call"), relief && untilWords(relief.from)]);
  return h("p", { class: "menu-title muted" }, words);
}

/** @param {OnCallTeam} team @returns {import("../ui/menu.js").Item[]} */
const itemsOf = ({ team, title }) => [
  { label: t("Page {team}", { team: title }), icon: "ring", run: () => openPaging(team) },
  { label: t("Schedule of {team}", { team: title }), icon: "date", href: teamPath(team) },
];

/** @param {{ channel: string }} props */
export function OnCallButton({ channel }) {
  const teams = teamsIn(channel);
  const people = peopleOnCall(teams);
  const menu = { label: t("On call now"), head: () => teams.map(dutyLine), items: () => teams.flatMap(itemsOf) };
  return teams.length > 0 && h(
    "button",
    {
      type: "button",
      class: "tool worded wide-only alert-on-call",
      "aria-haspopup": "menu",
      "data-testid": "on-call-now",
      onClick: (/** @type {any} */ event) => openMenu(event.currentTarget, menu),
    },
    people.length === 1 && h(Avatar, { handle: people[0], size: "xs" }),
    h("span", { class: "cut" }, onCallWords(people)),
    icon("down", "s"),
  );
}

/** On a phone it takes the place of the topic. @param {{ channel: string }} props */
export function OnCallLine({ channel }) {
  const teams = teamsIn(channel);
  return teams.length > 0 && h("p", { class: "topic cut phone-only alert-on-call" }, onCallWords(peopleOnCall(teams)));
}
