// Computes the rule and the first occurrence of a repeating reminder. The gateway computes the later ones.

import { countOf, dayOf, daysAfter, hoursOf, WEEKDAYS } from "./moment.js";
import { THROUGH } from "./pieces.js";
/** @import { Rule } from "../../../store/later.js" */
/** @import { Parts } from "./pieces.js" */

export const WORKDAYS = [1, 2, 3, 4, 5];
const INTERVAL_MAX = 99;
const DAYS_MAX = 366;
/** By the first letter of "week", "weekly" and the like. @type {Record<string, Rule["every"]>} */
const UNITS = { d: "day", e: "day", w: "week", m: "month", q: "month", y: "year", a: "year" };

/** Monday is 1. @param {Date} day */
export const weekdayOf = (day) => day.getDay() || 7;

/** @param {string} words */
function weekdaysIn(words) {
  if (words.startsWith("weekend")) return [6, 7];
  if (/^(week|work)day/.test(words)) return WORKDAYS;
  if (words === "day" || words === "daily") return [...WORKDAYS, 6, 7];

  const name = `(${WEEKDAYS.join("|")})\\w*`;
  const ranges = [...words.matchAll(new RegExp(`${name}(?:${THROUGH}${name})?`, "g"))];
  const days = ranges.flatMap(([, first, last = first]) => {
    const start = WEEKDAYS.indexOf(first);
    const length = (WEEKDAYS.indexOf(last) - start + 7) % 7 + 1;
    return Array.from({ length }, (_, count) => (start + count) % 7 || 7);
  });
  return [...new Set(days)];
}

/** Whether the named day suits the unit: "every month on the 15th", but not "every month on Friday". @param {Parts} parts @param {Rule["every"]} every */
function suits({ starting, day, date, month, year, weekday, weekdays, which }, every) {
  if (starting) return !(day && weekday);
  if (weekday) return every === "week" && !day && !weekdays && !which;
  return !day || (Boolean(date) && !year && every === (month ? "year" : "month"));
}

/** Null if the parts contradict each other. @param {Parts} parts @param {Date} now @returns {{ at: Date, repeat: Rule } | null} */
export function seriesOf(parts, now) {
  const [letter] = parts.unit ?? parts.adverb ?? (parts.weekdays ? "week" : "day");
  const every = UNITS[letter];
  const interval = countOf(parts.interval ?? "1") * (letter === "q" ? 3 : 1);
  const [hour] = hoursOf(parts);
  const start = parts.starting || parts.month ? dayOf(parts, now) : now;
  if (!start || hour === undefined || interval > INTERVAL_MAX || !suits(parts, every)) return null;
  // "Every other weekday" counts no weeks.
  if (interval > 1 && /^every \w+ (week|work)day/.test(parts.repeat ?? "")) return null;

  const skipped = weekdaysIn(parts.except ?? "");
  const weekdays = weekdaysIn(parts.weekdays ?? parts.weekday ?? WEEKDAYS[start.getDay()]).filter((day) =>
    !skipped.includes(day)
  );
  const occursOn = (/** @type {Date} */ day) => {
    if (every === "day") return true;
    if (every === "week") return weekdays.includes(weekdayOf(day));
    return day.getDate() === Number(parts.date ?? start.getDate()) &&
      (every === "month" || day.getMonth() === start.getMonth());
  };
  const at = Array.from({ length: DAYS_MAX + 1 }, (_, count) => daysAfter(start, count))
    .filter(occursOn)
    .map((day) => new Date(day.setHours(hour, Number(parts.minute ?? 0))))
    .find((occurrence) => occurrence > now);
  if (!at) return null;
  if (every !== "week") return { at, repeat: { every, interval } };

  // Midnight ends the named day, so on the calendar it belongs to the next one.
  return { at, repeat: { every, interval, weekdays: weekdays.map((day) => hour === 24 ? day % 7 + 1 : day).sort() } };
}
