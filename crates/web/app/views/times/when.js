// Writes a time that lies ahead, in the web app's language and the browser's time zone.

import { sentence } from "../../api/client.js";
import { enumerated, locale, t } from "../../lib/language.js";
import { daysAgo, showClock } from "../../lib/time.js";
/** @import { Rule } from "../../store/later.js" */

/** "today", "Monday" or "March 4". @param {Date | string} at */
export function showDayAhead(at) {
  const date = new Date(at);
  const days = -daysAgo(at);
  const year = date.getFullYear() === new Date().getFullYear() ? undefined : "numeric";
  return Math.abs(days) < 2
    ? new Intl.RelativeTimeFormat(locale, { numeric: "auto" }).format(days, "day")
    : date.toLocaleDateString(
      locale,
      days > 0 && days < 7 ? { weekday: "long" } : { day: "numeric", month: "long", year },
    );
}

/** "Today, 11:30 AM", "Monday, 9:00 AM" or "March 4, 9:00 AM". @param {Date | string} at */
export function showWhen(at, isInSentence = false) {
  const day = showDayAhead(at);
  return t("{day}, {time}", { day: isInSentence ? day : sentence(day), time: showClock(at) });
}

/** The year 2024 began on a Monday, which is day 1. @param {number} day */
const weekdayName = (day) => new Date(2024, 0, day).toLocaleDateString(locale, { weekday: "short" });

/** "Every day", or "Every 2 weeks (Mon, Thu)". @param {Rule} rule */
export function showRepeat({ every, interval, weekdays }) {
  const number = interval ?? 1;
  if (number === 1 && weekdays?.join("") === "12345") return t("Every weekday");

  const [one, several] = {
    day: [t("Every day"), t("Every {number} days", { number })],
    week: [t("Every week"), t("Every {number} weeks", { number })],
    month: [t("Every month"), t("Every {number} months", { number })],
    year: [t("Every year"), t("Every {number} years", { number })],
  }[every];
  const words = number === 1 ? one : several;
  return weekdays ? `${words} (${enumerated(weekdays.map(weekdayName))})` : words;
}

/** The first occurrence, and the rule. @param {{ at: Date, repeat?: Rule }} reminder */
export const showOccurrences = ({ at, repeat }) => repeat ? `${showWhen(at)} · ${showRepeat(repeat)}` : showWhen(at);
