// Days of the user's calendar, written as in a search and in a date field: "2027-03-01".

/** The limits of a date field. The gateway's times begin in 1970. */
export const DAY_FIELD = { type: "date", min: "1970-01-03", max: "2999-12-31" };

/** @param {Date | string | number} at */
export function dayOf(at) {
  const date = new Date(at);
  return new Date(Date.UTC(date.getFullYear(), date.getMonth(), date.getDate())).toISOString().slice(0, 10);
}

export const today = () => dayOf(Date.now());

/** The first moment of a day, in the user's time zone. @param {string} day */
export const startOf = (day) => new Date(`${day}T00:00`);

/** It counts in UTC, where all days have the same length. @param {string} day @param {number} count */
export const addDays = (day, count) => new Date(Date.parse(day) + count * 86_400_000).toISOString().slice(0, 10);

/** The same day one month earlier, or the last day of a shorter month. @param {string} day */
export function monthBefore(day) {
  const last = addDays(`${day.slice(0, 8)}01`, -1);
  return last.slice(8) < day.slice(8) ? last : last.slice(0, 8) + day.slice(8);
}

/** Null if the calendar has no such day. @param {string} typed a day, "today" or "yesterday" */
export function parseDay(typed) {
  const back = ["today", "yesterday"].indexOf(typed.toLowerCase());
  if (back >= 0) return addDays(today(), -back);
  const day = typed.split(/[-/]/).map((part) => part.padStart(2, "0")).join("-");
  return /^[12]\d{3}-\d\d-\d\d$/.test(day) && !isNaN(Date.parse(day)) && addDays(day, 0) === day ? day : null;
}
