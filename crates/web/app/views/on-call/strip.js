// Two weeks of a team's shifts, each with its menu. A narrow screen lists them.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { language, locale, t } from "../../lib/language.js";
import { isSameDay } from "../../lib/time.js";
import { nameOf } from "../../store/people.js";
import { me } from "../../store/session.js";
import { firstName } from "../call/words.js";
import { openMenu } from "../ui/menu.js";
import { attempt } from "../ui/toast.js";
import { personValue } from "./choose.js";
import { actionsButton, button, showShift } from "./parts.js";
import { saveOverrides, takeShift } from "./saving.js";
import { isOver, swapsFor, widthOf } from "./shifts.js";
import { openOverride, openSwap } from "./swap.js";
/** @import { OnCallTeam, Shift, ShiftOverride } from "../../api/types.js" */
/** @import { Item } from "../ui/menu.js" */

/** "Mon 4". For American English, browsers write "4 Mon". */
const DAY = new Intl.DateTimeFormat(language === "en" ? "en-GB" : locale, { weekday: "short", day: "numeric" });

/** A shift of fewer days has no room for a name or a finger. A line below the strip shows such an override. */
const NARROW_DAYS = 0.5;

/** @param {OnCallTeam} team @param {ShiftOverride} override @returns {Item} */
const removal = (team, override) => ({
  label: t("Remove the override"),
  icon: "delete",
  danger: true,
  run: () => attempt(saveOverrides(team, { remove: [override] })),
});

/** @param {OnCallTeam} team @param {Shift} shift @returns {Item[]} */
function shiftActions(team, shift) {
  const isOwn = shift.user === me();
  return [
    !isOwn && { label: t("Take this shift"), icon: "person", run: () => takeShift(team, shift) },
    swapsFor(team.shifts, shift, me(), Date.now()).length > 0 &&
    {
      label: isOwn ? t("Swap with somebody…") : t("Swap with one of yours…"),
      icon: "swap",
      run: () => openSwap(team, shift),
    },
    { label: t("Override a part of it…"), icon: "date", run: () => openOverride(team, shift) },
    "-",
    shift.override && removal(team, shift.override),
  ];
}

/** @param {Shift} shift */
const isRunning = (shift) => Date.parse(shift.from) <= Date.now() && !isOver(shift, Date.now());

/** @param {Shift} shift @param {number} width in days */
function noteOf(shift, width) {
  if (!shift.user) return "";
  if (isRunning(shift)) return width < 3 ? t("Now") : t("On call now");
  if (!shift.override) return t("Rotation");
  return shift.instead_of ? t("Override for {name}", { name: nameOf(shift.instead_of) }) : t("Override");
}

/** @param {OnCallTeam} team @param {Shift} shift */
function block(team, shift) {
  const { user, from, override } = shift;
  const isPast = isOver(shift, Date.now());
  const isGap = !isPast && (!user || team.unreachable.includes(user));
  const name = user ? nameOf(user) : t("Nobody");
  const label = showShift(shift);
  const width = widthOf(shift, team.days);
  const isNarrow = width < NARROW_DAYS;

  const content = [
    h(
      "b",
      null,
      h("bdi", { class: "cut" }, user && width < 2 ? firstName(user) : name),
      isGap && h("span", { role: "img", "aria-label": t("Cannot be paged") }, icon("mute")),
    ),
    h("span", { class: "cut" }, noteOf(shift, width)),
    h("span", { class: "rota-times" }, label),
  ];
  const props = {
    class: "rota-shift",
    title: `${name} · ${label}`,
    "data-testid": "shift",
    "data-user": user,
    "data-kind": isGap ? "gap" : user === me() ? "own" : override ? "override" : "rotation",
  };
  const head = () => h("h2", { class: "meta menu-title" }, label);
  const open = (/** @type {HTMLElement} */ anchor) =>
    openMenu(anchor, { label, head, items: shiftActions(team, shift) });
  return h(
    "li",
    {
      key: from,
      "aria-current": isRunning(shift) ? "time" : null,
      "data-narrow": isNarrow || null,
      style: { "--days": width },
    },
    team.may_edit && !isPast && !isNarrow
      ? button(content, open, { ...props, "aria-haspopup": "menu" })
      : h("div", props, content),
  );
}

/** @param {OnCallTeam} team @param {string} day @param {number} index */
function dayLabel({ gaps, days }, day, index) {
  const isToday = isSameDay(day, Date.now());
  const hasGap = gaps.some((gap) => widthOf(gap, days.slice(index, index + 2)) > 0);
  const text = isToday ? t("Today") : DAY.format(new Date(day));
  return h("time", { class: "cut", "data-tone": isToday ? "good" : hasGap ? "warn" : null }, text);
}

/** An override that the strip cannot show. @param {OnCallTeam} team @param {ShiftOverride} override */
const overrideLine = (team, override) =>
  h(
    "p",
    { class: "on-call-sentence" },
    personValue(override.user),
    h("span", { class: "meta" }, `${t("Override")} · ${showShift(override)}`),
    team.may_edit && actionsButton(showShift(override), [removal(team, override)]),
  );

/** @param {{ team: OnCallTeam }} props */
export function Strip({ team }) {
  const { days, shifts, overrides } = team;
  return [
    h(
      "div",
      { class: "rota" },
      h(
        "div",
        { class: "rota-days", "aria-hidden": true },
        days.slice(0, -1).map((day, at) => dayLabel(team, day, at)),
      ),
      h(
        "ol",
        { "aria-label": t("Schedule|of shifts") },
        shifts.filter((shift) => widthOf(shift, days) > 0).map((shift) => block(team, shift)),
      ),
    ),
    overrides.filter((one) => Date.parse(one.until) > Date.now() && widthOf(one, days) < NARROW_DAYS).map((override) =>
      overrideLine(team, override)
    ),
  ];
}
