// Computes the moment that the parts of a time name, in the browser's time zone. No part is ignored.
// deno-lint-ignore-file texts/untranslated

import { AMOUNT, COUNTS } from "./pieces.js";
/** @import { Parts } from "./pieces.js" */

export const WEEKDAYS = "sun mon tue wed thu fri sat".split(" ");
const MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");
const MORNING_HOUR = 9;
/**
 * The hour that a part of the day means alone, and the hours that fit it.
 * @type {Record<string, { usual: number, min: number, max: number }>}
 */
const PARTS_OF_DAY = {
  morning: { usual: MORNING_HOUR, min: 1, max: 11 },
  afternoon: { usual: 14, min: 12, max: 18 },
  evening: { usual: 18, min: 16, max: 23 },
  night: { usual: 20, min: 18, max: 24 },
};
/** @type {Record<string, number>} */
const UNIT_MS = { s: 1_000, m: 60_000, h: 3_600_000 };

/** It counts on the calendar, so a change of the clocks moves no hour. @param {Date} at @param {number} days */
export const daysAfter = (at, days) => new Date(at.getFullYear(), at.getMonth(), at.getDate() + days);

/** @param {string} word */
export function countOf(word) {
  if (word === "half an") return 0.5;
  if (word === "other") return 2;
  if (word === "a" || word === "an") return 1;
  return COUNTS.indexOf(word) + 1 || Number(word);
}

/** @param {string} span such as "1 hour and 20 minutes" */
function lengthOf(span) {
  const length = { months: 0, days: 0, ms: 0 };
  for (const [, word, unit] of span.matchAll(new RegExp(AMOUNT, "g"))) {
    const count = countOf(word.trim());
    if (unit.startsWith("month")) length.months += count;
    else if (unit[0] in UNIT_MS) length.ms += count * UNIT_MS[unit[0]];
    else length.days += count * (unit[0] === "w" ? 7 : 1);
  }
  return length;
}

/** A shorter month ends the span on its last day. @param {string} span @param {Date} now */
function dayAfterSpan(span, now) {
  const { months, days } = lengthOf(span);
  if (!Number.isInteger(months) || !Number.isInteger(days)) return null;

  const last = new Date(now.getFullYear(), now.getMonth() + months + 1, 0);
  return daysAfter(last, Math.min(now.getDate() - last.getDate(), 0) + days);
}

/** Without a year or a month, it is the next such date, or today. @param {Parts} parts @param {Date} now */
function dayOfDate({ year, month, date }, now) {
  const number = Number(date);
  const index = month ? MONTHS.indexOf(month.slice(0, 3)) + 1 || Number(month) : now.getMonth() + 1;
  if (index < 1 || index > 12) return null;

  const after = (/** @type {number} */ months) =>
    new Date(Number(year ?? now.getFullYear()), index - 1 + months, number);
  const day = year || after(0) >= daysAfter(now, 0) ? after(0) : after(month ? 12 : 1);
  if (day.getDate() === number) return day;

  // 29 February comes in a later year.
  return month && !year ? [12, 24, 36, 48].map(after).find((later) => later.getDate() === number) ?? null : null;
}

/** Null if the calendar has no such day. @param {Parts} parts @param {Date} now */
export function dayOf(parts, now) {
  const { span, date, near, weekday, which } = parts;
  if (span) return dayAfterSpan(span, now);
  if (date) return dayOfDate(parts, now);

  const wanted = WEEKDAYS.indexOf(weekday?.slice(0, 3) ?? "mon");
  const until = (/** @type {number} */ day) => (day - now.getDay() + 6) % 7 + 1;
  if (near === "next week") return daysAfter(now, until(1) + (wanted + 6) % 7);
  if (near?.endsWith("tomorrow")) return daysAfter(now, near === "tomorrow" ? 1 : 2);
  if (near || !weekday) return daysAfter(now, 0);
  return daysAfter(now, which === "this" ? until(wanted) % 7 : until(wanted));
}

/** The hours that a clock time can mean, the likelier first. 24 is the end of the day. @param {Parts} parts */
function hoursOfClock({ named, hour = "", minute, half, part }) {
  if (named) return [named === "midnight" ? 24 : 12];

  const number = Number(hour);
  if (Number(minute) > 59 || number > (half ? 12 : 23)) return [];
  if (part === "night" && number === 12 && half !== "pm") return [24];
  if (half) return [number % 12 + (half === "pm" ? 12 : 0)];
  if (number >= 12 || (hour.startsWith("0") && !part)) return [number];
  return number <= 6 && !part ? [number + 12] : [number, number + 12];
}

/** @param {Parts} parts */
export function hoursOf(parts) {
  if (!parts.part) return parts.clock ? hoursOfClock(parts) : [MORNING_HOUR];

  const { usual, min, max } = PARTS_OF_DAY[parts.part];
  return parts.clock ? hoursOfClock(parts).filter((hour) => hour >= min && hour <= max) : [usual];
}

/** Null if there is no such moment, or if the parts contradict each other. @param {Parts} parts @param {Date} now */
export function momentOf(parts, now) {
  const { span, weekday, clock, part } = parts;
  const day = dayOf(parts, now);
  if (!day || parts.starting || (weekday && !weekday.startsWith(WEEKDAYS[day.getDay()]))) return null;

  const { months, days, ms } = lengthOf(span ?? "");
  if (ms && (clock || part || weekday)) return null;
  if (span && !months && !days) return clock || part ? null : new Date(now.getTime() + ms);
  if (span && !clock && !part) return new Date(day.setHours(now.getHours(), now.getMinutes()) + ms);

  const hours = hoursOf(parts);
  const candidates = parts.day || weekday ? [day] : [day, daysAfter(day, 1)];
  const moments = candidates.flatMap((one) =>
    hours.map((hour) => new Date(new Date(one).setHours(hour, Number(parts.minute ?? 0))))
  );
  return moments.find((at) => at > now) ?? moments[0] ?? null;
}
