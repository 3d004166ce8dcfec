// Changes a rotation so that the person on call stays on call. The server works out the shifts.

import { addDays } from "../../lib/days.js";
/** @import { Rotation } from "../../api/types.js" */

const DAY_MS = 86_400_000;

/** @param {number} number @param {number} divisor */
const modulo = (number, divisor) => (number % divisor + divisor) % divisor;

/** @param {Rotation} rotation */
const daysOf = ({ every }) => every === "week" ? 7 : 1;

/** The number of handovers since the rotation's start. @param {Rotation} rotation @param {number} now */
function turnAt(rotation, now) {
  // Swedish writes "2027-03-08 09:00:00".
  const [day, time] = new Date(now).toLocaleString("sv-SE", { timeZone: rotation.time_zone }).split(" ");
  const days = (Date.parse(day) - Date.parse(rotation.starts_on)) / DAY_MS - (time < rotation.at ? 1 : 0);
  return Math.floor(days / daysOf(rotation));
}

/**
 * Gives the present turn to the person at `index`. The weekday stays.
 * @param {Rotation} rotation @param {number} index @param {number} now
 */
export const withTurn = (rotation, index, now) => ({
  ...rotation,
  starts_on: addDays(rotation.starts_on, (turnAt(rotation, now) - index) * daysOf(rotation)),
});

/**
 * If the person on call leaves, the next one takes over.
 * @param {Rotation} old @param {Partial<Rotation>} change @param {number} now
 */
export function changedRotation(old, change, now) {
  const next = { ...old, ...change };
  const index = modulo(turnAt(old, now), old.people.length || 1);
  // A person can have several places.
  if (next.people[index] === old.people[index]) return withTurn(next, index, now);

  const heir = [...old.people.slice(index), ...old.people].find((user) => next.people.includes(user));
  return withTurn(next, heir ? next.people.indexOf(heir) : 0, now);
}

/** Monday to Sunday of the week of a day. @param {string} day */
export const weekOf = (day) =>
  Array.from({ length: 7 }, (_, at) => addDays(day, at - modulo(new Date(day).getUTCDay() - 1, 7)));
