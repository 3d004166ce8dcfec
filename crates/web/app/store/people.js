// People. The page never loads all: it asks for those that it shows, and lets the server search.

import { get, withQuery } from "../api/client.js";
import { t } from "../lib/language.js";
import { Table } from "../lib/signal.js";
import { batched } from "./batch.js";
import { isShared } from "./session.js";
/** @import { User } from "../api/types.js" */

/** @typedef {Partial<User> & { handle: string, picture?: string | null, slack_id?: string, member?: boolean }} Person */
/** @typedef {{ users: Person[], total: number, next?: string | null, has_more: boolean }} PeoplePage */

/** Answers and events leave out what is not set. */
export const UNSET = Object.fromEntries(
  ["picture", "kind", "status", "status_until", "title", "time_zone", "reach", "ends_at"].map((
    name,
  ) => [name, undefined]),
);
/** Timers stand still while a computer sleeps, so none waits longer. */
const STATUS_CHECK_MS = 60_000;

/** By handle. @type {Table<Person>} */
export const people = new Table();
/** Handles by Slack id. @type {Table<string>} */
const handles = new Table();

/** @param {string[]} names at most 100 */
async function lookUp(names) {
  await searchPeople({ names: names.join(",") }).catch(() => null);
}

const batch = batched(lookUp);

/** For work that cannot be done again when a name arrives. @param {string[]} names at most 100 handles */
export async function loadPeople(names) {
  const unknown = names.filter((name) => !people.peek(name)?.slack_id);
  if (unknown.length) await lookUp(unknown);
}

/** By handle. @type {Map<string, number>} */
const statusTimers = new Map();

/** The server keeps a status whose time has passed, so the page ends it. @param {Person} user @returns {Person} */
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
  batch.have(user.handle);
  learnPerson({ ...UNSET, ...user });
}

/** A person who has an account or has written. Undefined also while the server is asked. @param {string} name a handle or a Slack id */
export function findPerson(name) {
  batch.want(name);
  return people.get(name) ?? people.get(handles.get(name) ?? "");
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

/** An open cluster has authors without an account. @param {string} handle */
export function noteAuthor(handle) {
  if (!people.peek(handle)) people.set(handle, { handle });
}

/**
 * @param {{ q?: string, names?: string, channel?: string, show?: string, details?: boolean, limit?: number, cursor?: string | null }} query
 * @param {AbortSignal} [signal]
 */
export async function searchPeople(query, signal) {
  /** @type {PeoplePage} */
  const page = await get(withQuery("/v1/directory/users", query), { signal }).catch((error) => {
    if (error.status !== 404 && error.code !== "upgrade_unfinished") throw error;
    return searchAccounts(query);
  });
  page.users.forEach(learnWhole);
  return page;
}

/** A cluster whose upgrade is not finished has no directory. @param {{ q?: string, names?: string, show?: string }} query */
async function searchAccounts({ q = "", names, show }) {
  /** @type {Person[]} */
  const all = (await get("/v1/users?limit=1000")).users;
  const words = q.toLowerCase().replace("@", "").split(/\s+/);
  const isFound = (/** @type {Person} */ { handle, display_name, disabled }) =>
    (show === "all" || !disabled) &&
    words.every((word) => `${handle} ${display_name ?? ""}`.toLowerCase().includes(word));
  const users = all.filter(names ? ({ handle }) => names.split(",").includes(handle) : isFound);
  return { users, total: users.length, has_more: false };
}

/** Asks for a person again if they are on the screen, or when they are shown next. @param {string} handle */
export function refreshPerson(handle) {
  batch.forget(handle);
  if (people.isWatched(handle)) batch.want(handle);
}

/** After missed events: asks again for the people on the screen now, and for others when they are shown. */
export function refreshPeople() {
  batch.forget();
  for (const handle of people.keys()) if (people.isWatched(handle)) batch.want(handle);
}
