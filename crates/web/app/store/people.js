// People. The web app never loads all: it asks for those that it shows, and lets the server search.
// The socket brings changes only of the people whom the web app has named. So the web app names a person first, and then reads.

import { get, withQuery } from "../api/client.js";
import { t } from "../lib/language.js";
import { Table } from "../lib/signal.js";
import { sleep } from "../lib/time.js";
import { batched, coalesced } from "./batch.js";
import { socket } from "./connection.js";
import { KeptPeople } from "./kept-people.js";
import { isShared } from "./session.js";
/** @import { User } from "../api/types.js" */

/** @typedef {Partial<User> & { handle: string, picture?: string | null, slack_id?: string, member?: boolean | null }} Person */

/** Responses and events leave out what is not set. */
export const UNSET = Object.fromEntries(
  ["picture", "kind", "status", "status_until", "title", "time_zone", "reach", "ends_at"].map((
    name,
  ) => [name, undefined]),
);
/** Timers stand still while a computer sleeps, so none waits longer. */
const STATUS_CHECK_MS = 60_000;
const NAMED_MAX = 500;
const RETELL_AFTER_MS = 5_000;
/** After a renewal, lookups wait this long for other responses, which may show more people. */
const GATHER_MS = 500;

/** By handle. @type {Table<Person>} */
export const people = new Table();
/** Handles by Slack id. @type {Table<string>} */
const handles = new Table();

export const keptPeople = new KeptPeople((handle) => people.isWatched(handle));
/** Those whose changes the socket brings. @type {Set<string>} */
const named = new Set();
/** Lookups wait for it. @type {Promise<void> | null} */
let renewing = null;

/** Whether the web app hears of this person's changes. @param {string} handle */
export const isFollowed = (handle) => named.has(handle);

/** A new socket brings the changes of everybody, until this call. */
export function followPeople() {
  if (named.size) socket.peek()?.configure("people", named.size > NAMED_MAX ? null : [...named]);
}

/** @param {string[]} names */
function addNamed(names) {
  // One impossible name would make the gateway refuse the list.
  const added = names.filter((name) => !named.has(name) && /^[!-~]{1,80}$/.test(name));
  if (!added.length) return;
  for (const name of added) named.add(name);

  for (const name of named) {
    if (named.size <= NAMED_MAX || people.isWatched(name) || names.includes(name)) continue;
    named.delete(name);
    refreshPerson(name);
  }
  followPeople();
}

/** @param {string[]} names at most 100 */
async function lookUp(names) {
  addNamed(names);
  const keep = keptPeople.expect();
  const page = await searchPeople({ names: names.join(",") }).catch(() => null);
  keep(page?.users.filter(({ handle }) => named.has(handle)) ?? []);
}

const batch = batched(lookUp, () => renewing);

/** For work that cannot be done again when a name arrives. @param {string[]} names at most 100 handles */
export async function loadPeople(names) {
  const unknown = names.filter((name) => !named.has(name) || !people.peek(name)?.slack_id);
  unknown.forEach(batch.have);
  if (unknown.length) await lookUp(unknown);
}

/** By handle. @type {Map<string, number>} */
const statusTimers = new Map();

/** The server keeps a status whose time has passed, so the web app ends it. @param {Person} user @returns {Person} */
function withCurrentStatus(user) {
  const { handle, status_until } = user;
  clearTimeout(statusTimers.get(handle));
  if (!status_until) return user;
  const left = Date.parse(status_until) - Date.now();
  if (left <= 0) return { ...user, status: undefined, status_until: undefined };
  statusTimers.set(handle, setTimeout(learnPerson, Math.min(left, STATUS_CHECK_MS), { handle }));
  return user;
}

/** Merges the given fields into a person's record. @param {Person} fields */
export function learnPerson(fields) {
  const old = people.peek(fields.handle);
  const next = withCurrentStatus({ ...old, ...fields });
  if (JSON.stringify(next) !== JSON.stringify(old)) people.set(next.handle, next);
  if (next.slack_id) handles.set(next.slack_id, next.handle);
}

/** @param {Person} user */
function learnWhole({ member: _, ...user }) {
  learnPerson({ ...UNSET, ...user });
}

/** A person who has an account or has written. Undefined also while the server is asked. @param {string} name a handle or a Slack id */
export function findPerson(name) {
  const handle = people.get(name) ? name : handles.get(name) ?? name;
  batch.want(handle);
  return people.get(handle);
}

/** Always gives a record, at first perhaps with nothing but the handle. @param {string} handle @returns {Person} */
export const person = (handle) => findPerson(handle) ?? { handle };

/** @param {string} handle */
export const nameOf = (handle) => person(handle).display_name || handle;

/** @param {string} handle */
export const isGuestAccount = (handle) => person(handle).reach === "guest";

/** Why a person reads no messages, or "". @param {Person} user */
export const absenceOf = ({ disabled, has_password, seen_at, kind }) =>
  disabled
    ? t("Was removed")
    : isShared() && has_password === false && !seen_at && kind !== "bot"
    ? t("Has not joined yet")
    : "";

/** A cluster without accounts has authors without an account. @param {string} handle */
export function noteAuthor(handle) {
  if (!people.peek(handle)) people.set(handle, { handle });
}

/**
 * @param {{ q?: string, names?: string, channel?: string, show?: string, details?: boolean, limit?: number, cursor?: string | null }} query
 * @param {AbortSignal} [signal]
 */
export async function searchPeople(query, signal) {
  const page = await get(withQuery("/v1/directory/users", query), { signal });
  page.users.forEach(learnWhole);
  return page;
}

/** Asks for a person again if they are on the screen, or when they are shown next. @param {string} handle */
export function refreshPerson(handle) {
  keptPeople.drop(handle);
  batch.forget(handle);
  if (people.isWatched(handle)) batch.want(handle);
}

/** For a change that has no event. A renewal checks all people anyway. @param {string} handle */
export function recheckPerson(handle) {
  if (!renewing) refreshPerson(handle);
}

/** Gives the parameters with which a renewal checks the kept people, and the function that takes its response. */
export function checkKeptPeople() {
  const { since, profiles } = keptPeople.take();
  const names = profiles.map(({ handle }) => handle);
  addNamed(names);

  return {
    query: names.length ? { people: names.join(","), people_since: since } : {},
    /** @param {{ since: string, stale_people?: string[] }} response */
    learn(response) {
      for (const profile of keptPeople.confirm(profiles, response)) {
        batch.have(profile.handle);
        learnWhole(profile);
      }
    },
  };
}

/** @param {Promise<unknown>} renewal */
async function gather(renewal) {
  if (!await renewal.catch(() => null)) return;

  // Views ask for more when they have drawn a response.
  await sleep(0);
  await Promise.race([socket.peek()?.answers(), sleep(GATHER_MS)]);
  await sleep(0);
}

/**
 * After missed events: asks again for the people on the screen, and for others when they are shown.
 * @param {Promise<unknown>} renewal The people whom it confirms need no lookup.
 */
export function refreshPeople(renewal) {
  const gathered = gather(renewal).then(() => {
    if (renewing === gathered) renewing = null;
  });
  renewing = gathered;
  wantAgain();
}

function wantAgain() {
  batch.forget();
  for (const handle of people.keys()) if (people.isWatched(handle)) batch.want(handle);
}

/** The gateway may have refused the named people, and skipped their changes. */
export const refollowPeople = coalesced(async () => {
  followPeople();
  await renewing;
  wantAgain();
}, () => sleep(RETELL_AFTER_MS));
