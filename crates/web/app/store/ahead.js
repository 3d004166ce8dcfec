// Fetches a few conversations into memory before the user opens them: those with mentions, and the one under the pointer.
//
// Each costs one request, which is never repeated. It marks nothing as seen, and the snapshot leaves it out.
// The timeline then follows the events like any other, so it also ends with the user's access.
//
// A mention of a whole channel does not count, because all members would ask at once. Prefetching pauses for 60 s after
// a failure, and after the gateway has made the web app wait for admission.

import { ask, bodyOrThrow, channelApi } from "../api/client.js";
import { isTransient } from "../api/retry.js";
import { effect, untracked } from "../lib/signal.js";
import { connection } from "./connection.js";
import { isCounted, newItems } from "./inbox.js";
import { isJoined, joined } from "./joined.js";
import { readMessages } from "./messages.js";
import { isWaiting } from "./session.js";
import { timelineOf, timelines } from "./timelines.js";
/** @import { get } from "../api/client.js" */
/** @import { Timeline } from "./timeline.js" */

/** Each one adds an eighth to the servers' work for an opened page. */
const MENTIONED_MAX = 2;
const FETCHED_MAX = 8;
/** They fill a large screen. */
const MESSAGES = 40;
/** Nothing is fetched for this long after the gateway was busy. */
const BUSY_MS = 60_000;

/** The oldest comes first. @type {Set<Timeline>} */
const fetched = new Set();
/** The newest mention for which each conversation was fetched. @type {Map<string, string>} */
const tried = new Map();
let busyAt = -Infinity;
/** The requests go one at a time, so that a busy gateway gets only the first. */
let queue = Promise.resolve();
/** The pointer's conversation, until its turn comes. @type {string | null} */
let pointed = null;

const mayFetch = () => connection.peek().state === "live" && Date.now() - busyAt > BUSY_MS;

/** Like `get`, without its retries. @type {typeof get} */
async function getOnce(path) {
  const response = await ask("GET", path).catch(() => null);
  if (isTransient(response)) busyAt = Date.now();
  return bodyOrThrow(response);
}

/** @param {Timeline} timeline */
function forget(timeline) {
  fetched.delete(timeline);
  for (const [name, one] of timelines) if (one === timeline && !one.views) timelines.delete(name);
}

/** A mention of a whole channel does not count, because all its members would ask at once. The newest comes first. */
function mentions() {
  const items = newItems.value.filter((one) => isCounted(one) && one.reason !== "everyone" && isJoined(one.channel));
  const newest = items.filter(({ channel }, at) => items.findIndex((one) => one.channel === channel) === at);
  return newest.slice(0, MENTIONED_MAX);
}

function makeRoom() {
  const held = new Set(timelines.values());
  for (const one of fetched) if (!one.isAhead || !held.has(one)) fetched.delete(one);

  const wanted = mentions().map(({ channel }) => channel);
  const oldest = [...fetched].find(({ channel }) => !wanted.includes(channel));
  if (oldest && fetched.size >= FETCHED_MAX) forget(oldest);
}

/** @param {string} key */
async function fetchAhead(key) {
  if (!mayFetch() || !isJoined(key)) return;

  const isNew = ![...timelines.values()].some(({ channel, thread }) => channel === key && !thread);
  const timeline = timelineOf(key);
  if (timeline.views || timeline.isBusy || (timeline.window.peek().status === "ready" && !timeline.isStale)) return;

  if (isNew) {
    makeRoom();
    timeline.isAhead = true;
    fetched.add(timeline);
  }
  const path = /** @type {const} */ (`${channelApi(key)}/messages?order=desc&limit=${MESSAGES}&replies=false`);
  await timeline.loadAhead(() => readMessages(path, undefined, getOnce));
}

/** The pointer rests on a link to this conversation. Only the last one waits for its turn. @param {string} key */
export function pointAt(key) {
  pointed = key;
  queue = queue.then(() => pointed === key ? fetchAhead(key) : undefined);
}

function fetchMentions() {
  const items = mentions();
  if (connection.value.state !== "live" || !untracked(mayFetch)) return;

  for (const { channel, id } of items.filter(({ channel, id }) => id > (tried.get(channel) ?? ""))) {
    tried.set(channel, id);
    queue = queue.then(() => fetchAhead(channel));
  }
}

/** Call it before the first response about the session, which tells whether the gateway is busy. */
export function startFetchingAhead() {
  isWaiting.subscribe(() => busyAt = Date.now());

  // The events of a public channel end with the membership.
  let before = joined.peek();
  joined.subscribe(() => {
    const left = [...timelines.values()].filter(({ channel }) => before.has(channel) && !joined.peek().has(channel));
    before = joined.peek();
    for (const timeline of left) if (!timeline.views) timeline.reset();
  });

  effect(fetchMentions);
}
