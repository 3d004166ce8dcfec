// Decides whether the user wants no notification now. `crates/jobs/src/quiet.rs` does the same for pushes and mails.

/** @import { AccountAttributes } from "../api/types.js" */

/** @param {AccountAttributes | null} attributes @param {number} now */
export const isPaused = (attributes, now = Date.now()) => now < Date.parse(attributes?.paused_until ?? "");

/** @param {{ from: string, to: string }} hours @param {string} timeZone @param {number} now */
function isWithin({ from, to }, timeZone, now) {
  const time = new Date(now).toLocaleTimeString("en-GB", { timeZone, hourCycle: "h23", timeStyle: "short" });
  return from <= to ? from <= time && time < to : from <= time || time < to;
}

/** The hours of a listed weekday replace the usual ones. @param {AccountAttributes | null} attributes @param {number} now */
export function isQuiet(attributes, now = Date.now()) {
  if (isPaused(attributes, now)) return true;
  const { quiet_hours: usual, quiet_days: week } = attributes ?? {};
  const day = week && new Date(now).toLocaleDateString("en", { timeZone: week.time_zone, weekday: "short" });
  const own = day && week.days[day.toLowerCase()];
  return own && week ? isWithin(own, week.time_zone, now) : Boolean(usual && isWithin(usual, usual.time_zone, now));
}
