// Unread messages: how far each conversation is read, its newest message, and how many later ones mention the user.
// A cluster with accounts stores the positions (`positions.js`). In an open one, the browser keeps them.

import { ask, bodyOf, channelApi, fetchHere, getOrNull, TIMEOUT_MS, userHeaders } from "../api/client.js";
import { Table } from "../lib/signal.js";
import { onOtherTab, read, write } from "./keep.js";
import { readPage } from "./messages.js";
import { Positions } from "./positions.js";
import { isShared, me } from "./session.js";
/** @import { Surroundings, Reported } from "./positions.js" */

/** @typedef {{ read?: string | null, newest?: string | null, mentions: number }} Unread */

/** An id before all others. */
export const NOTHING_READ = "0000000000.000000";

/** @type {Table<Unread>} */
export const unread = new Table();
/** @type {Set<Surroundings["onStored"]>} */
const listeners = new Set();

const ownName = () => `read:${me()}`;
const ownPositions = () => read(ownName(), /** @type {Record<string, string>} */ ({}));
const sharedName = () => `positions:${me()}`;

const positions = new Positions({
  put: (path, body, isLeaving) => (isLeaving ? putAndLeave(path, body) : ask("PUT", path, { body })).catch(() => null),
  refresh() {},
  load: () => read(sharedName(), {}),
  save: (all) => write(sharedName(), all),
  show: (key, id) => change(key, { read: id || null }),
  onStored(key, mayBeBack) {
    endMentionsIfRead(key);
    for (const hear of [...listeners]) hear(key, mayBeBack);
  },
});

/** The id of an event's time. @param {string} at */
export const idAt = (at) => `${Math.floor(Date.parse(at) / 1000)}.${at.slice(-7, -1)}`;

/** The id just before this one. @param {string} id */
export const justBefore = (id) =>
  id.replace(/([1-9])([0.]*)$/, (_, digit, zeros) => digit - 1 + zeros.replaceAll("0", "9"));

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

/** This request outlives the page. @param {string} path @param {unknown} body */
async function putAndLeave(path, body) {
  const headers = userHeaders();
  if (body) headers["Content-Type"] = "application/json";

  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const response = await fetchHere(path, {
    method: "PUT",
    headers,
    body: JSON.stringify(body),
    keepalive: true,
    signal,
  });
  return { status: response.status, body: bodyOf(response.status, await response.text()) };
}

/** @param {string} key @param {string} id */
function moveRead(key, id) {
  if (isShared()) return positions.move(key, id);
  change(key, { read: id });
  write(ownName(), { ...ownPositions(), [key]: id });
}

/** @param {string} key */
function endMentionsIfRead(key) {
  if (!hasUnread(key)) change(key, { mentions: 0 });
}

/** Moves the position back. @param {string} key @param {string} id @param {number} mentions those behind it */
export function markUnread(key, id, mentions) {
  moveRead(key, id);
  change(key, { mentions });
}

/** Sends the moved positions without the usual pause of up to 10 s. */
export const sendPositions = () => positions.send(false);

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

/** Call it before a request for the user's conversations leaves. Gives the function that takes the response. */
export function expectUnread() {
  const learnPositions = positions.expect();
  const newestBefore = new Map(unread.keys().map((key) => [key, unread.peek(key)?.newest]));
  return (/** @type {(Unread & Reported & { name: string })[]} */ conversations, /** @type {boolean} */ isWhole) => {
    learnPositions(conversations, isWhole);
    for (const one of conversations) {
      // The newest message may have moved away or expired. Only an event since the request can know a later one.
      if (unread.peek(one.name)?.newest === newestBefore.get(one.name)) change(one.name, { newest: one.newest });
      learnUnread(one.name, one);
    }
  };
}

/** @param {string} key @param {Unread} known */
function learnUnread(key, known) {
  const own = unread.peek(key)?.read ?? "";
  // Events may have overtaken the response, and the cluster counts from its own position.
  const mayLack = (unread.peek(key)?.newest ?? "") > (known.newest ?? "") || own < (known.read ?? "");
  const mentions = mayLack ? Math.max(known.mentions, mentionsIn(key)) : known.mentions;

  if (known.newest) hearOfNewest(key, known.newest);
  change(key, { mentions: own > (known.read ?? "") && !hasUnread(key) ? 0 : mentions });
}

/** Takes a `conversation_read`. @param {Reported & { channel?: { name: string } | null }} event */
export function hearOfRead({ channel, read, read_revision }) {
  if (!channel || !read) return;
  if (isShared()) return positions.hear(channel.name, { read, read_revision });
  moveRead(channel.name, read);
  endMentionsIfRead(channel.name);
}

/** Calls `hear` once for each revision that an event or an own write brings. Returns the function that ends it. @param {Surroundings["onStored"]} hear */
export function onStoredRead(hear) {
  listeners.add(hear);
  return () => void listeners.delete(hear);
}

function loadOwnPositions() {
  for (const [key, id] of Object.entries(ownPositions())) {
    if (unread.peek(key)?.read === id) continue;
    change(key, { read: id });
    endMentionsIfRead(key);
  }
}

/** Call it before the first `expectUnread`. @param {Surroundings["refresh"]} refresh */
export function startPositions(refresh) {
  if (!isShared()) return loadOwnPositions();
  positions.page.refresh = refresh;
  positions.start(ownPositions());
  write(ownName(), undefined);
}

onOtherTab((name) => {
  if (name === sharedName() && isShared()) positions.followTabs();
  else if (name === ownName() && !isShared()) loadOwnPositions();
});
addEventListener("pagehide", () => positions.send(true));
// A phone ends a hidden tab without a word.
addEventListener("visibilitychange", () => document.hidden && positions.send(true));
