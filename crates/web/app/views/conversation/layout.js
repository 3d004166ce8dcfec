// Orders the rows of a list: a date before each day, the line "New", and one header for a run of messages.

/** @typedef {{ id: string, at: number, author: string, standsAlone?: boolean }} Item */
/**
 * @template {Item} T
 * @typedef {{ item: T, startsDay: boolean, isFirstNew: boolean, isContinued: boolean }} Row
 */

const SAME_AUTHOR_MS = 5 * 60_000;

/** @param {number} at */
const dayOf = (at) => new Date(at).setHours(0, 0, 0, 0);

/**
 * @template {Item} T
 * @param {T[]} items
 * @param {string | undefined} firstNew the id before which the line "New" stands
 * @param {number} [earlier] the time of a row above the first one
 * @returns {Row<T>[]}
 */
export function layOut(items, firstNew, earlier) {
  let day = earlier === undefined ? NaN : dayOf(earlier);
  return items.map((item, index) => {
    const before = items[index - 1];
    const dayBefore = day;
    day = dayOf(item.at);
    const startsDay = day !== dayBefore;
    const isFirstNew = item.id === firstNew;
    const isRun = before?.author === item.author && Math.abs(item.at - before.at) < SAME_AUTHOR_MS;
    return { item, startsDay, isFirstNew, isContinued: isRun && !startsDay && !isFirstNew && !item.standsAlone };
  });
}
