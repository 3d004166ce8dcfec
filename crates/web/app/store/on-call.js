// The on-call teams that the user may see, and their shifts. It is no part of the first load.

import { getOrNull } from "../api/client.js";
import { signal } from "../lib/signal.js";
import { coalesced } from "./batch.js";
import { kept } from "./keep.js";
/** @import { OnCallTeam } from "../api/types.js" */

/** Null until they are loaded. */
export const onCallTeams = signal(/** @type {OnCallTeam[] | null} */ (null));

/** Whether a ring makes a sound in this browser. */
export const ringsAloud = kept("rings-aloud", /** @type {boolean} */ (true));

let writes = 0;

/** @type {() => Promise<void>} */
export const loadOnCall = coalesced(async () => {
  const before = writes;
  const teams = (await getOrNull("/v1/on-call"))?.teams ?? onCallTeams.peek() ?? [];

  // The response may be older than the user's own change.
  if (writes !== before) loadOnCall();
  else if (JSON.stringify(teams) !== JSON.stringify(onCallTeams.peek())) onCallTeams.value = teams;
});

/** Takes the response to a write. @param {OnCallTeam} team */
export function learnTeam(team) {
  const all = onCallTeams.peek() ?? [];
  const at = all.findIndex((one) => one.team === team.team);
  writes += 1;
  onCallTeams.value = at < 0 ? [...all, team] : all.with(at, team);
}

export const allTeams = () => onCallTeams.value ?? [];

/** @param {string} name the key, or the present handle */
export const findTeam = (name) => allTeams().find(({ team, handle }) => name === team || name === handle);

/** @param {string} key a channel */
export const teamsIn = (key) => allTeams().filter(({ channel }) => channel === key);

/** @param {string} key */
export const teamTitle = (key) => findTeam(key)?.title ?? key;

/** @param {string} key */
export const teamPath = (key) => `/alerts/teams/${encodeURIComponent(key)}`;

/** @param {OnCallTeam} team @param {number} ms */
export const shiftAt = ({ shifts }, ms) =>
  shifts.find(({ from, until }) => Date.parse(from) <= ms && ms < Date.parse(until));

/** The person on call, and the first shift of somebody else. A rotation of one has none. @param {OnCallTeam} team @param {number} ms */
export function dutyAt(team, ms) {
  const user = shiftAt(team, ms)?.user;
  return { user, relief: team.shifts.find((shift) => Date.parse(shift.from) > ms && shift.user !== user) };
}

/**
 * The people whom a step rings at a time.
 * @param {OnCallTeam} team @param {{ target: string, user?: string | null, team?: string | null }} step @returns {string[]}
 */
export function peopleOf(team, { target, user, team: key }, ms = Date.now()) {
  if (target === "everybody") return team.members;
  if (target === "next") return nextInRotation(team, ms);

  const holding = target === "team" ? findTeam(key ?? "") : team;
  const one = target === "user" ? user : holding && shiftAt(holding, ms)?.user;
  return one ? [one] : [];
}

/** @param {OnCallTeam} team @param {number} ms */
function nextInRotation(team, ms) {
  const shift = shiftAt(team, ms);
  const { people } = team.rotation;
  const place = people.indexOf(shift?.instead_of ?? shift?.user ?? "") + 1;
  return [...people.slice(place), ...people.slice(0, place)].filter((user) => user !== shift?.user).slice(0, 1);
}
