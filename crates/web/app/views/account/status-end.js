// The choices for the end of a status.

import { t } from "../../lib/language.js";

const HOUR_MS = 3_600_000;

/** The midnight after this many days. @param {number} now @param {number} days */
function midnight(now, days) {
  const day = new Date(now);
  day.setDate(day.getDate() + days);
  return day.setHours(24, 0, 0, 0);
}

/** @type {Record<string, { label: string, at: (now: number) => number }>} */
export const ENDS = {
  hour: { label: t("In 1 hour"), at: (now) => now + HOUR_MS },
  hours: { label: t("In 4 hours"), at: (now) => now + 4 * HOUR_MS },
  day: { label: t("Tonight"), at: (now) => midnight(now, 0) },
  week: { label: t("On Sunday night"), at: (now) => midnight(now, (7 - new Date(now).getDay()) % 7) },
};
