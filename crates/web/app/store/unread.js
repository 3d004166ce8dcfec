// Unread messages: how far each conversation is read, its newest message, and how many later ones mention the user.
// A closed cluster stores the positions with a delay, so the browser keeps them, too.

import { ask, channelApi, fetchHere, getOrNull, isPassing, pauseAfter, userHeaders } from "../api/client.js";
import { Table } from "../lib/signal.js";
import { onOtherTab, read, write } from "./keep.js";
import { readPage } from "./messages.js";
import { isShared, me } from "./session.js";

/** @typedef {{ read?: string | null, newest?: string | null, mentions: number }} Unread */

/** An id before all others. */
export const NOTHING_READ = "0000000000.000000";
const TELL_AFTER_MS = 1_000;
/** The time for which the cluster's position may lag behind this browser's. */
const DELAY_MS = 20_000;
/** When any tab has last moved a position. */
const LAST_MOVE = "read-at";

/** @type {Table<Unread>} */
export const unread = new Table();
/** @type {Map<string, number>} */
const movedAt = new Map();
/** The conversations whose last move was "Mark as unread". @type {Set<string>} */
const movedBack = new Set();
/** The conversations whose position the cluster has not heard of yet. @type {Set<string>} */
const untold = new Set();

/** The cluster's positions, or later ones. @type {Map<string, string>} */
const stored = new Map();

/** Notes a position that the cluster has stored. Gives whether it may have moved back. @param {string} key @param {string} id */
export function mayGoBack(key, id) {
  const old = stored.get(key);
  stored.set(key, id);
  return old === undefined || id <= old;
}

/** The id just before this one. @param {string} id */
export const justBefore = (id) =>
  id.replace(/([1-9])([0.]*)$/, (_, digit, zeros) => digit - 1 + zeros.replaceAll("0", "9"));

const keptName = () => `read:${me()}`;
const keptPositions = () => Object.entries(read(keptName(), /** @type {Record<string, string>} */ ({})));

/** @param {string} key @param {Partial<Unread>} fields */
function change(key, fields) {
  const old = unread.peek(key);
  const next = { mentions: 0, ...old, ...fields };
  if (JSON.stringify(next) !== JSON.stringify(old)) unread.set(key, next);
}

/** @param {string} key */
export const readUpTo = (key) => unread.get(key)?.read ?? NOTHING_READ;

/** @param {string} key */
export const hasUnread = (key) => (unread.get(key)?.newest ?? "") > (unread.get(key)?.read ?? "");

/** @param {string} key */
export const mentionsIn = (key) => unread.get(key)?.mentions ?? 0;

/** @param {string} key @param {string} id */
export function hearOfNewest(key, id) {
  if (id > (unread.peek(key)?.newest ?? "")) change(key, { newest: id });
}

/** The cluster's count has the messages up to `newest`, so call this before `hearOfNewest`. @param {string} key @param {string} id */
export function hearOfMention(key, id, isStreamed = false) {
  const { read, newest } = unread.peek(key) ?? {};
  if (id > (read ?? "") && (isStreamed || id > (newest ?? ""))) change(key, { mentions: mentionsIn(key) + 1 });
}

/** Gives whether the conversation exists. @param {string} key */
export async function findNewest(key) {
  try {
    const { messages } = await readPage(key, null, { limit: 1 });
    if (messages.length) hearOfNewest(key, messages[0].id);
    return true;
  } catch (error) {
    return Object(error).status !== 404;
  }
}

/** @param {string} key */
const address = (key) => `${channelApi(key)}/read?id=${unread.peek(key)?.read}`;

/** Stores the position in the browser at once, and in the cluster a little later. @param {string} key */
function tell(key, failures = 0) {
  if (!isShared() || untold.has(key)) return;
  untold.add(key);
  setTimeout(async () => {
    untold.delete(key);
    const answer = await ask("PUT", address(key)).catch(() => null);
    if (!answer || isPassing(answer)) tell(key, failures + 1);
  }, Math.max(TELL_AFTER_MS, pauseAfter(failures)));
}

/** @param {string} key @param {string} id */
function put(key, id) {
  if (unread.peek(key)?.read === id) return;
  change(key, { read: id });
  write(keptName(), Object.fromEntries([...keptPositions(), [key, id]]));
}

/** @param {string} key @param {string} id */
function moveRead(key, id) {
  movedBack[id > (unread.peek(key)?.read ?? "") ? "delete" : "add"](key);
  put(key, id);
  movedAt.set(key, Date.now());
  write(LAST_MOVE, Date.now());
  tell(key);
}

/** Moves the position back. @param {string} key @param {string} id @param {number} mentions those behind it */
export function markUnread(key, id, mentions) {
  moveRead(key, id);
  change(key, { mentions });
}

/** The user has seen everything up to this message. @param {string} key @param {string} id */
export function markRead(key, id) {
  if (id > (unread.peek(key)?.read ?? "")) moveRead(key, id);
  if (mentionsIn(key) && !hasUnread(key)) clearMentions(key);
}

/** Marks up to the newest message, also if it is not loaded. @param {string} key */
export async function markAllRead(key) {
  if (!unread.peek(key)?.newest) await findNewest(key);
  const newest = unread.peek(key)?.newest;
  if (newest) markRead(key, newest);
}

/** A mention may be in a reply, which is newer than all that the channel shows. @param {string} key */
async function clearMentions(key) {
  change(key, { mentions: 0 });
  const last = (await getOrNull(`${channelApi(key)}/messages?limit=1`))?.messages[0];
  if (last?.thread && !last.broadcast && !hasUnread(key)) passUnshown(key, last.id);
}

/**
 * Moves the position past a message that the channel does not show. It asks the cluster first, because the event of a
 * shown message may still be under way.
 * @param {string} key @param {string} id
 */
export async function passUnshown(key, id) {
  const page = await readPage(key, null, { limit: 1 }).catch(() => null);
  if (page?.messages.length && page.messages[0].id <= readUpTo(key)) markRead(key, id);
}

/** Takes the cluster's state. A later position of the browser counts only while it may be under way. @param {string} key @param {Unread} known */
export function learnUnread(key, known) {
  const own = unread.peek(key)?.read ?? "";
  if ((known.read ?? "") >= (stored.get(key) ?? "")) stored.set(key, known.read ?? "");
  // Otherwise another device may have chosen "Mark as unread".
  const mayLag = !known.read || untold.has(key) || Date.now() - read(LAST_MOVE, 0) < DELAY_MS;
  const isAhead = own > (known.read ?? "") && mayLag;
  // Events may have overtaken the answer.
  const isOld = (unread.peek(key)?.newest ?? "") > (known.newest ?? "");
  const mentions = isOld ? Math.max(known.mentions, mentionsIn(key)) : known.mentions;
  if (known.newest) hearOfNewest(key, known.newest);
  if (isAhead && (!known.read || isMoving(key))) tell(key);
  else if (!isAhead && known.read && !isMoving(key)) put(key, known.read);
  change(key, { mentions: isAhead && !hasUnread(key) ? 0 : mentions });
}

/** @param {string} key */
const isMoving = (key) => Date.now() - (movedAt.get(key) ?? 0) < DELAY_MS;

/** Another browser of the user has read a conversation. @param {string} key @param {string} id */
export function hearOfRead(key, id) {
  if (isMoving(key) && (id <= readUpTo(key) || movedBack.has(key))) return;
  put(key, id);
  if (!hasUnread(key)) change(key, { mentions: 0 });
}

export function loadPositions() {
  for (const [key, id] of keptPositions()) {
    if (unread.peek(key)?.read === id) continue;
    change(key, { read: id });
    if (!hasUnread(key)) change(key, { mentions: 0 });
  }
}

onOtherTab((name) => name === keptName() && loadPositions());
addEventListener("pagehide", () => {
  for (const key of untold) {
    fetchHere(address(key), { method: "PUT", headers: userHeaders(), keepalive: true }).catch(() => null);
  }
});
