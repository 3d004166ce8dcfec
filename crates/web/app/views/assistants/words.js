// The words for an assistant's origin and its times.

import { plural, t } from "../../lib/language.js";
import { daysAgo, showDate, showDay } from "../../lib/time.js";
import { DAY_MS } from "./terms.js";

/** @param {string} host */
export const originOf = (host) => host === "localhost" ? t("a program on your computer|in a list of hosts") : host;

/** "April 8, 2027", or "in 3 days". @param {string} at */
export function showEnd(at, now = Date.now()) {
  const ms = Date.parse(at) - now;
  if (ms > 7 * DAY_MS) return showDate(at);
  const hours = Math.max(1, Math.round(ms / 3_600_000));
  return hours < 24
    ? plural(hours, "In {count} hour", "In {count} hours")
    : plural(Math.round(hours / 24), "In {count} day", "In {count} days");
}

/** @param {string | undefined} at */
export function showUse(at, now = Date.now()) {
  if (!at) return t("Not used yet");
  const minutes = Math.floor((now - Date.parse(at)) / 60_000);
  if (minutes < 1) return t("Used just now");
  if (minutes < 60) return plural(minutes, "Used {count} min ago", "Used {count} min ago");
  if (daysAgo(at) === 0) return t("Used today");
  return daysAgo(at) === 1 ? t("Used yesterday") : t("Used on {day}", { day: showDay(at) });
}
