// Times and days, as the web app writes them.

import { language, locale, t } from "./language.js";
import { signal } from "./signal.js";

/** @typedef {Date | string | number} Moment */

/** English also serves people whose language the web app lacks, so its clock follows any language of the browser. */
export const clockLocale = language === "en" ? undefined : locale;

/** The user's choice of a 12-hour or a 24-hour clock. Without one, the locale decides. */
export const hourCycle = signal(/** @type {"h12" | "h23" | undefined} */ (undefined));

/** A format takes milliseconds to make, so it is made when it is needed. @param {Intl.DateTimeFormatOptions} options */
function format(options) {
  /** @type {Map<string | undefined, Intl.DateTimeFormat>} */
  const made = new Map();
  return (/** @type {Moment} */ at) => {
    const cycle = options.hour || options.timeStyle ? hourCycle.value : undefined;
    const known = made.get(cycle) ??
      new Intl.DateTimeFormat(options.hour ? clockLocale : locale, { ...options, hourCycle: cycle });
    made.set(cycle, known);
    return known.format(new Date(at));
  };
}

/** "9:41 AM" */
export const showClock = format({ hour: "numeric", minute: "2-digit" });
export const showWhole = format({ dateStyle: "long", timeStyle: "medium" });
/** "Tuesday, March 4" */
export const showWeekday = format({ weekday: "long", day: "numeric", month: "long" });
/** "March 4, 2025" */
export const showDate = format({ day: "numeric", month: "long", year: "numeric" });

/** @param {Moment} at */
const noon = (at) => new Date(at).setHours(12, 0, 0, 0);

/** @param {Moment} a @param {Moment} b */
export const isSameDay = (a, b) => noon(a) === noon(b);

/** 0 for today, and 1 for yesterday. @param {Moment} at */
export const daysAgo = (at) => Math.round((noon(Date.now()) - noon(at)) / 86_400_000);

/** @param {Moment} at */
export function showDay(at) {
  const days = daysAgo(at);
  if (days === 0) return t("Today");
  if (days === 1) return t("Yesterday");
  return new Date(at).getFullYear() === new Date().getFullYear() ? showWeekday(at) : showDate(at);
}

/** An end at midnight belongs to the day before. @param {string} end */
export const lastMoment = (end) => Date.parse(end) - 1;

/** The time if it was today, else the day. @param {Moment} at */
export const showSince = (at) => (isSameDay(at, Date.now()) ? showClock(at) : showDay(at));

/** @param {number} ms @returns {Promise<void>} */
export const sleep = (ms) => new Promise((wake) => setTimeout(wake, ms));

export const browserZone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;
