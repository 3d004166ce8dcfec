// Decides whether the user wants no notification now. `crates/api/src/jobs/quiet.rs` does the same for pushes and mails.

/** @import { AccountAttributes } from "../api/types.js" */

/** @param {AccountAttributes | null} attributes @param {number} now */
export const isPaused = (attributes, now = Date.now()) => now < Date.parse(attributes?.paused_until ?? "");

/** @param {AccountAttributes | null} attributes @param {number} now */
export function isQuiet(attributes, now = Date.now()) {
  if (isPaused(attributes, now)) return true;
  if (!attributes?.quiet_hours) return false;
  const { from, to, time_zone: timeZone } = attributes.quiet_hours;
  const time = new Date(now).toLocaleTimeString("en-GB", { timeZone, hourCycle: "h23", timeStyle: "short" });
  return from < to ? from <= time && time < to : from <= time || time < to;
}
