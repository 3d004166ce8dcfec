// The day on which a guest's access ends. The access lasts through that day, in the admin's time zone.

/** The default length of a guest's access, and of an extension. */
export const ACCESS_DAYS = 30;

/** The value for a date field, such as "2030-04-30". @param {string | number} at @param {number} [daysLater] */
export function dayOf(at, daysLater = 0) {
  const date = new Date(at);
  return new Date(Date.UTC(date.getFullYear(), date.getMonth(), date.getDate() + daysLater)).toISOString().slice(0, 10);
}

/** The last second of a day. An empty field means no end. @param {string} day */
export const endOf = (day) => day ? new Date(`${day}T23:59:59`).toISOString() : undefined;

/** Negative for an earlier day. @param {string | number} at @param {number} now */
export const daysUntil = (at, now) => (Date.parse(dayOf(at)) - Date.parse(dayOf(now))) / 86_400_000;
