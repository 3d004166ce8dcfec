// Lays shifts out on the strip, and turns them into overrides.

/** @import { Shift, ShiftOverride } from "../../api/types.js" */

/** @param {Shift} shift @param {number} now */
export const isOver = ({ until }, now) => Date.parse(until) <= now;

/**
 * The number of the strip's days that a shift fills. Days of 23 and 25 hours are as wide as the others.
 * @param {Shift} shift @param {string[]} days their bounds
 */
export function widthOf({ from, until }, days) {
  const bounds = days.map(Date.parse);
  return bounds.slice(1).reduce((sum, end, at) => {
    const overlap = Math.min(end, Date.parse(until)) - Math.max(bounds[at], Date.parse(from));
    return overlap > 0 ? sum + overlap / (end - bounds[at]) : sum;
  }, 0);
}

/**
 * Gives the rest of a shift to a person. Its past stays as it was.
 * @param {Shift} shift @param {string} user @param {number} now @returns {ShiftOverride}
 */
export function coverOf({ from, until }, user, now) {
  const minute = now - now % 60_000;
  return { user, from: Date.parse(from) < minute ? new Date(minute).toISOString() : from, until };
}

/**
 * The shifts that `user` can swap with `shift`. Exactly one of the two is their own.
 * @param {Shift[]} shifts @param {Shift} shift @param {string} user @param {number} now
 */
export const swapsFor = (shifts, shift, user, now) =>
  shifts.filter((other) =>
    shift.user && other.user && !isOver(other, now) && (other.user === user) !== (shift.user === user)
  );
