// The choices for the end of a status.

const HOUR_MS = 3_600_000;

/** The midnight after this many days. @param {number} now @param {number} days */
function midnight(now, days) {
  const day = new Date(now);
  day.setDate(day.getDate() + days);
  return day.setHours(24, 0, 0, 0);
}

/** @type {Record<string, { label: string, at: (now: number) => number }>} */
export const ENDS = {
  hour: { label: "In 1 hour", at: (now) => now + HOUR_MS },
  hours: { label: "In 4 hours", at: (now) => now + 4 * HOUR_MS },
  day: { label: "Tonight", at: (now) => midnight(now, 0) },
  week: { label: "On Sunday night", at: (now) => midnight(now, (7 - new Date(now).getDay()) % 7) },
};
