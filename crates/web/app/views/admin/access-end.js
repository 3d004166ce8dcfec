// The day on which a guest's access ends. The access lasts through that day, in the admin's time zone.

import { dayOf } from "../../lib/days.js";

/** The default length of a guest's access, and of an extension. */
export const ACCESS_DAYS = 30;

/** The last second of a day. An empty field means no end. @param {string} day */
export const endOf = (day) => day ? new Date(`${day}T23:59:59`).toISOString() : undefined;

/** Negative for an earlier day. @param {string | number} at @param {number} now */
export const daysUntil = (at, now) => (Date.parse(dayOf(at)) - Date.parse(dayOf(now))) / 86_400_000;
