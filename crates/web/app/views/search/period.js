// The period of a search. People choose its first and last day, but `after:` and `before:` exclude their own day.

import { addDays, parseDay, startOf, today } from "../../lib/days.js";
import { locale, t } from "../../lib/language.js";
import { valuesOf, withFilters } from "./query.js";

/** By the number of days, with today. */
export const RECENT = new Map([
  [7, t("Last 7 days")],
  [30, t("Last 30 days")],
  [90, t("Last 90 days")],
  [365, t("Last 12 months")],
]);

const FILTERS = /** @type {const} */ (["after", "before", "on"]);
const FORMAT = new Intl.DateTimeFormat(locale, { day: "numeric", month: "short", year: "numeric" });

/** @param {string} query */
export const hasPeriod = (query) => FILTERS.some((filter) => valuesOf(query, filter).length > 0);

/** Replaces the period. Both days belong to it, and an empty one leaves its side open. @param {string} query */
export function withPeriod(query, first = "", last = "") {
  if (first === last) return withFilters(query, { after: null, before: null, on: first });
  if (last && last < first) [first, last] = [last, first];
  return withFilters(query, { after: first && addDays(first, -1), before: last && addDays(last, 1), on: null });
}

/** @param {string} query @param {number} count of days, with today */
export const withRecent = (query, count) => withPeriod(query, addDays(today(), 1 - count));

/** @param {string} day */
const show = (day) => FORMAT.format(startOf(day));

/** The words for the days that pass all filters. Null without a period. @param {string} query */
export function showPeriod(query) {
  const days = FILTERS.map((filter) => valuesOf(query, filter).map((typed) => parseDay(typed) ?? ""));
  if (days.flat().includes("")) return t("Invalid date");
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
