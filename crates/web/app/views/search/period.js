// The period of a search. People choose its first and last day, but `after:` and `before:` exclude their own day.

import { addDays, dayOf, parseDay, startOf, today } from "../../lib/days.js";
import { locale, t } from "../../lib/language.js";
import { fold } from "../../text/found.js";
import { tokensOf, valuesOf, withFilters } from "./query.js";

/** By the number of days, with today. */
export const RECENT = new Map([
  [7, t("Last 7 days")],
  [30, t("Last 30 days")],
  [90, t("Last 90 days")],
  [365, t("Last 12 months")],
]);

const FILTERS = /** @type {const} */ (["after", "before", "on"]);
const FORMAT = new Intl.DateTimeFormat(locale, { day: "numeric", month: "short", year: "numeric" });

/** The latest month with this name that has begun, as "2027-03". @param {string} name @param {string} tag of a language */
export function namedMonth(name, tag) {
  const format = new Intl.DateTimeFormat(tag, { month: "long", calendar: "gregory" });
  const now = new Date();
  const months = Array.from({ length: 12 }, (_, back) => new Date(now.getFullYear(), now.getMonth() - back, 15));
  const found = months.find((month) => fold(format.format(month)) === fold(name));
  return found && dayOf(found).slice(0, 7);
}

/** The first and the last day of a year, a month or a day. @param {string} typed the value of `during:` */
export function daysDuring(typed) {
  if (parseDay(`${typed}-01-01`)) return [`${typed}-01-01`, `${typed}-12-31`];

  const first = parseDay(`${namedMonth(typed, locale) ?? namedMonth(typed, "en") ?? typed}-01`);
  if (first) return [first, addDays(`${addDays(first, 31).slice(0, 8)}01`, -1)];

  const day = parseDay(typed);
  return day ? [day, day] : null;
}

/** Writes each `during:` as days, because the gateway knows only the English months. @param {string} query */
export const withPlainDays = (query) =>
  tokensOf(query).map((token) => {
    const [days] = valuesOf(token, "during").map(daysDuring);
    return days ? withPeriod("", days[0], days[1]) : token;
  }).join(" ");

/** @param {string} query */
export const hasPeriod = (query) => FILTERS.some((filter) => valuesOf(withPlainDays(query), filter).length > 0);

/** Replaces the period. Both days belong to it, and an empty one leaves its side open. @param {string} query */
export function withPeriod(query, first = "", last = "") {
  if (first === last) return withFilters(query, { after: null, before: null, on: first, during: null });
  if (last && last < first) [first, last] = [last, first];
  return withFilters(query, {
    after: first && addDays(first, -1),
    before: last && addDays(last, 1),
    on: null,
    during: null,
  });
}

/** @param {string} query @param {number} count of days, with today */
export const withRecent = (query, count) => withPeriod(query, addDays(today(), 1 - count));

/** @param {string} day */
const show = (day) => FORMAT.format(startOf(day));

/** The words for the days that pass all filters. Null without a period. @param {string} query */
export function showPeriod(query) {
  const plain = withPlainDays(query);
  const days = FILTERS.map((filter) => valuesOf(plain, filter).map((typed) => parseDay(typed) ?? ""));
  if (days.flat().includes("") || valuesOf(plain, "during").length) return t("Invalid date");
  const [after, before, on] = days;
  const from = [...after, ...on.map((day) => addDays(day, -1))].sort().at(-1);
  const to = [...before, ...on.map((day) => addDays(day, 1))].sort().at(0);
  if (!from) return to ? t("Before {date}", { date: show(to) }) : null;
  if (!to) {
    return [...RECENT].find(([count]) => addDays(today(), -count) === from)?.[1] ??
      t("After {date}", { date: show(from) });
  }
  const [first, last] = [addDays(from, 1), addDays(to, -1)];
  if (from >= to || first > last) return t("No day in this range");
  if (first < last) return FORMAT.formatRange(startOf(first), startOf(last));
  if (first === today()) return t("Today");
  return first === addDays(today(), -1) ? t("Yesterday") : show(first);
}
