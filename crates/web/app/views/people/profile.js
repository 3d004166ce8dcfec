// The card that opens at a person's name or avatar.

import { withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { clockLocale, hourCycle, lastMoment, showDate } from "../../lib/time.js";
import { absenceOf, nameOf, person } from "../../store/people.js";
import { isShared, me, teamName } from "../../store/session.js";
import { openPopover } from "../ui/popover.js";
import { openDirect } from "./direct.js";
import { Face } from "./presence.js";
import { showUntil, statusText } from "./status.js";
/** @import { Person } from "../../store/people.js" */

/** Nothing for an ordinary member. @param {Person} user */
export function roleOf(user) {
  const { kind, admin, reach } = user;
  const role = kind === "bot" ? t("App") : admin ? t("Admin|role") : reach === "guest" ? t("Guest") : "";
  return [role, absenceOf(user)].filter(Boolean).join(" · ");
}

/** Nothing for a zone that this browser does not know. @param {string} timeZone */
function localTime(timeZone) {
  try {
    const time = new Date().toLocaleTimeString(clockLocale, {
      timeZone,
      hour: "numeric",
      minute: "2-digit",
      hourCycle: hourCycle.value,
    });
    return h("li", { class: "row", title: timeZone }, icon("clock"), t("{time} local time", { time }));
  } catch {
    return null;
  }
}

/** @param {Person} user */
function statusLine({ status, status_until }) {
  const end = status_until && h("span", { class: "muted" }, ` ${showUntil(status_until)}`);
  return status && h("li", { class: "row" }, icon("smile"), h("span", null, h("bdi", null, statusText(status)), end));
}

/** @param {string} handle */
function card(handle) {
  const user = person(handle);
  const role = [user.title, roleOf(user)].filter(Boolean).join(" · ") || (user.added_at ? t("Member") : "");
  const mayWrite = isShared() && user.added_at && !user.disabled;
  const write = { type: "button", class: "button primary", onClick: () => openDirect([handle]) };
  return h(
    "div",
    { class: "profile" },
    h(
      "div",
      { class: "row who" },
      h(Face, { handle, size: "l" }),
      h("div", { class: "grow" }, h("h2", null, h("bdi", null, nameOf(handle))), h("p", { class: "muted" }, role)),
    ),
    h(
      "ul",
      null,
      statusLine(user),
      user.time_zone && localTime(user.time_zone),
      h("li", { class: "row" }, icon("at"), h("bdi", null, handle)),
      user.ends_at &&
        h(
          "li",
          { class: "row" },
          icon("clock"),
          t("Access until {date}", { date: showDate(lastMoment(user.ends_at)) }),
        ),
      user.added_at &&
        h(
          "li",
          { class: "row" },
          icon("date"),
          t("In {team} since {date}", { team: teamName(), date: showDate(user.added_at) }),
        ),
    ),
    h(
      "div",
      { class: "row" },
      handle === me()
        ? h("a", { class: "button primary", href: "/settings" }, icon("edit"), t("Edit profile"))
        : mayWrite && h("button", write, icon("thread"), t("Message|write to this person")),
      h("a", { class: "button", href: withQuery("/search", { q: `from:${handle}` }) }, icon("search"), t("Search")),
    ),
  );
}

/** @param {Element | null} anchor @param {string} handle */
export const openProfile = (anchor, handle) =>
  openPopover(
    anchor,
    { label: t("Profile of {name}", { name: nameOf(handle) }), testid: "profile" },
    () => card(handle),
  );
