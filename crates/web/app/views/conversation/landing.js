// Finds the message at which a jump to a day lands.
//
// A list is in the order of ids. Imported messages have new ids and old times, so the times in a list can step back.

import { dayOf, startOf } from "../../lib/days.js";
import { readPage } from "../../store/messages.js";

/**
 * The first message of a selection. An empty page is not the end.
 * @param {string} key @param {Record<string, string>} query @param {() => boolean} isWanted
 */
export async function firstOf(key, query, isWanted) {
  /** @type {string | undefined} */
  let cursor;
  while (isWanted()) {
    const { messages, has_more, next } = await readPage(key, null, { order: "asc", ...query, limit: 1, cursor });
    if (messages.length || !has_more || !next) return messages.at(0);
    cursor = next;
  }
}

/**
 * The first message of this day, or else of the next day that has one.
 * @param {string} key @param {string} day @param {() => boolean} isWanted
 */
export async function firstSince(key, day, isWanted) {
  // `after` excludes its own microsecond.
  const after = new Date(startOf(day).getTime() - 1).toISOString().replace("Z", "999Z");
  let found = await firstOf(key, { after }, isWanted);
  while (found && dayOf(found.posted_at) > day) {
    const before = startOf(dayOf(found.posted_at)).toISOString();
    const nearer = await firstOf(key, { after, before }, isWanted);
    if (!nearer) break;
    found = nearer;
  }
  return found;
}
