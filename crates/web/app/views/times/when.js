// Writes a time that lies ahead, in the page's language and the browser's time zone.

import { sentence } from "../../api/client.js";
import { locale, t } from "../../lib/language.js";
import { daysAgo, showClock } from "../../lib/time.js";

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
