// Beside the open alerts: the user's shifts, and the person on call in each team.

import { get } from "../../api/client.js";
import { isPhone } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { locale, plural, t } from "../../lib/language.js";
import { allTeams, dutyAt, teamPath } from "../../store/on-call.js";
import { nameOf } from "../../store/people.js";
import { me } from "../../store/session.js";
import { gapWords, now, untilWords } from "../alerts/words.js";
import { Avatar } from "../ui/avatar.js";
import { usePages } from "../ui/pages.js";
import { openSwap } from "./swap.js";
/** @import { OnCallTeam, RingSetup } from "../../api/types.js" */

const DAYS = new Intl.DateTimeFormat(locale, { day: "numeric", month: "long" });

/** @param {OnCallTeam} team */
function presentShift(team) {
  const { user, relief } = dutyAt(team, now());
  return user === me() && h(
    "li",
    { class: "alert-serving" },
    h("b", null, t("You are on call in {team}", { team: team.title })),
    relief && h("p", null, untilWords(relief.from)),
  );
}

/** A phone shows these above the open alerts. */
export function PresentShifts() {
  const rows = allTeams().map(presentShift).filter(Boolean);
  return isPhone() && rows.length > 0 && h("ul", { class: "box" }, rows);
}

function nextShift() {
  const [next] = allTeams()
    .flatMap((team) => team.shifts.map((shift) => ({ team, shift, from: Date.parse(shift.from) })))
    .filter(({ shift, from }) => shift.user === me() && from > now())
    .sort((one, other) => one.from - other.from);
  if (!next) return null;

  const { team, shift, from } = next;
  const words = t("{days}, in {team}", { days: DAYS.formatRange(from, Date.parse(shift.until)), team: team.title });
  return h(
    "li",
    { class: "row" },
    h("div", { class: "grow" }, h("p", { class: "meta" }, t("Your next shift")), h("p", null, words)),
    team.may_edit &&
      h("button", { type: "button", class: "button s", onClick: () => openSwap(team, shift) }, t("Swap")),
  );
}

function Devices() {
  const isUnreachable = allTeams().some(({ unreachable }) => unreachable.includes(me()));
  const list = usePages(String(isUnreachable), async (_, signal) => {
    /** @type {RingSetup} */
    const { devices } = await get("/v1/me/ring-setup", { signal });
    return { items: devices.filter(({ counts, silent }) => counts && !silent) };
  });
  if (list.key === null || list.error) return null;

  const count = list.items.length;
  const words = count
    ? plural(count, "You can be paged on {count} device", "You can be paged on {count} devices")
    : t("No device can ring you. Add one.");
  const link = { class: count ? "alert-said covers" : "alert-said alert-gap covers", href: "/settings/rings" };
  return h("li", null, h("a", link, icon(count ? "ok" : "mute"), h("span", { class: "grow" }, words), icon("forward")));
}

export function OwnShifts() {
  const rows = [...(isPhone() ? [] : allTeams().map(presentShift)), nextShift()].filter(Boolean);
  const isNeeded = allTeams().some(({ members, unreachable }) => [...members, ...unreachable].includes(me()));
  return (rows.length > 0 || isNeeded) &&
    h(
      "section",
      null,
      h("h2", null, t("Your shifts")),
      h("ul", { class: "box" }, rows, h(Devices, { key: "devices" })),
    );
}

/** @param {OnCallTeam} team */
function duty(team) {
  const { user, relief } = dutyAt(team, now());
  const gap = team.gaps.find(({ until }) => Date.parse(until) > now());
  return h(
    "li",
    { key: team.team, class: "alert-duty", "data-testid": "on-call-now", "data-team": team.team },
    h(
      "p",
      { class: "row meta" },
      h("a", { class: "covers", href: teamPath(team.team) }, team.title),
      relief && h("span", { class: "end" }, untilWords(relief.from)),
    ),
    h(
      "div",
      { class: "row" },
      user && h(Avatar, { handle: user, size: "s" }),
      h(
        "div",
        { class: "grow" },
        h("bdi", null, user ? nameOf(user) : t("Nobody is on call")),
        relief?.user && h("p", { class: "meta" }, t("Next: {name}", { name: nameOf(relief.user) })),
      ),
    ),
    gap && h("p", { class: "alert-said alert-gap" }, icon("mute"), gapWords(gap)),
  );
}

/** @param {{ team: string }} props the key of a team, or "" for all */
export function OnCallNow({ team }) {
  const teams = allTeams().filter((one) => !team || one.team === team);
  return teams.length > 0 &&
    h("section", null, h("h2", null, t("On call now")), h("ul", { class: "box" }, teams.map(duty)));
}
