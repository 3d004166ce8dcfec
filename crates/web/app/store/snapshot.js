// A copy of the session, the sidebar and the recent messages in the browser. With it, the web app opens at once, and
// without a network. All of it counts as stale, and is checked when the server responds.
// It has nothing of a conversation that the user may no longer read, and is rewritten at once when the web app learns of that.
//
// The snapshot is written every 10 s and when the tab is hidden, and is dropped when the outbox needs its space. A
// mirror of more than 1,000,000 characters is left out, because a truncated one would lose items. If a member has
// become a guest, or the reverse, the web app drops the snapshot and starts again.

import { effect, untracked } from "../lib/signal.js";
import { mirror } from "./changes.js";
import { channels, isDirect, patchChannel } from "./channels.js";
import { connection, gateways, gatewaysAt } from "./connection.js";
import { summary } from "./inbox.js";
import { isJoined, isJoinedKnown, joined, needsMembership } from "./joined.js";
import { read, SNAPSHOT, write } from "./keep.js";
import { later } from "./later.js";
import { learnPosted, peekMessage } from "./messages.js";
import { keptPeople, learnPerson, people } from "./people.js";
import { me, session, setSession } from "./session.js";
import { stored } from "./sidebar.js";
import { drops, dropTimelines, timelineOf, timelines } from "./timelines.js";
import { unread } from "./unread.js";

const FORMAT = 1;
const MESSAGES_MAX = 50;
const ITEMS_MAX = 500;
/** Browsers give a site about 5 million characters, and drafts and the outbox need room. */
const CHARACTERS_MAX = 500_000;
/** A larger mirror is left out, because a cut one would lose items for good. */
const MIRROR_CHARACTERS_MAX = 1_000_000;
/** A browser that is rarely used must not show messages that were deleted long ago. */
const AGE_MAX_MS = 14 * 86_400_000;

/** The age counts from here, so a visit without a network does not prolong it. */
let connectedAt = Date.now();

/** @param {string} key */
const mayRead = (key) => isJoined(key) || !needsMembership(key);

/** The mirror lags behind the end of a membership, and must not be edited. */
function wholeMirror() {
  const isCurrent = mirror.value?.conversations.every(({ name }) => isJoined(name));
  return isCurrent && JSON.stringify(mirror.value).length <= MIRROR_CHARACTERS_MAX ? mirror.value : null;
}

/** The newest messages of each timeline, as many as fit. The timeline that was opened last comes first. */
function recentMessages() {
  let room = CHARACTERS_MAX;
  return [...timelines.values()].reverse().flatMap(({ channel, thread, window, isAhead }) => {
    const { ids, isAtStart, isAtEnd } = window.peek();
    if (!isAtEnd || isAhead || !mayRead(channel)) return [];
    const messages = [];
    for (const id of ids.slice(-MESSAGES_MAX).reverse()) {
      const message = peekMessage(id);
      if (!message || (room -= JSON.stringify(message).length) < 0) break;
      messages.unshift(message);
    }
    if (ids.length && !messages.length) return [];
    const first = thread ? peekMessage(thread) : undefined;
    return [{ channel, thread, first, messages, isAtStart: isAtStart && messages.length === ids.length }];
  });
}

function take() {
  const lists = recentMessages().reverse();
  const keys = [...new Set([...joined.value, ...lists.map(({ channel }) => channel)])];
  const known = keys.flatMap((key) => channels.peek(key) ?? []);
  const authors = lists.flatMap(({ messages }) => messages.map(({ user }) => user));
  const handles = new Set([me(), ...authors, ...known.flatMap(({ members }) => members?.slice(0, 10) ?? [])]);
  const items = summary.value?.items.filter(({ channel }) => mayRead(channel)).slice(0, ITEMS_MAX) ?? [];
  return {
    format: FORMAT,
    at: connectedAt,
    session: session.value,
    gateways: gateways.value,
    gatewaysAt: gatewaysAt.value,
    joined: [...joined.value],
    sections: stored.value,
    channels: known,
    unread: keys.map((key) => ({ key, state: unread.peek(key) })),
    people: [...handles].flatMap((handle) => people.peek(handle) ?? []),
    inbox: summary.value && { ...summary.value, items },
    hasLater: Boolean(later.value),
    lists,
    mirror: wholeMirror(),
    keptPeople: keptPeople.take(),
  };
}

export function saveSnapshot() {
  if (connection.peek().state === "live") connectedAt = Date.now();
  if (me() && isJoinedKnown.value) write(SNAPSHOT, take());
}

/** Erases a conversation when access to it ends. If that happened while the web app was closed, only the list tells it. */
export function followAccess() {
  let before = joined.peek();
  joined.subscribe(() => {
    const lost = [...before].filter((key) => !mayRead(key) && !isDirect(key));
    before = joined.peek();
    lost.forEach(dropTimelines);
  });

  // A hidden tab's timers may wait for minutes, and a microtask does not.
  let saved = drops.peek();
  effect(() => {
    if (saved === drops.value) return;
    saved = drops.value;
    untracked(saveSnapshot);
  });
}

export function restoreSnapshot() {
  const kept = read(SNAPSHOT, /** @type {ReturnType<typeof take> | null} */ (null));
  if (kept?.format !== FORMAT || !kept.session || Date.now() - kept.at > AGE_MAX_MS) return write(SNAPSHOT, undefined);
  connectedAt = kept.at;
  kept.people.forEach(learnPerson);
  kept.channels.forEach(patchChannel);
  for (const { key, state } of kept.unread) if (state) unread.set(key, state);
  for (const { channel, thread, first, messages, isAtStart } of kept.lists) {
    for (const message of first ? [first, ...messages] : messages) learnPosted(message);
    const timeline = timelineOf(channel, thread);
    timeline.window.value = { ids: messages.map(({ id }) => id), isAtStart, isAtEnd: true, status: "ready" };
    timeline.isStale = true;
  }
  gateways.value = kept.gateways;
  gatewaysAt.value = kept.gatewaysAt ?? 0;
  mirror.value = kept.mirror ?? null;
  if (kept.keptPeople) keptPeople.replace(kept.keptPeople);
  summary.value = kept.inbox ?? null;
  // Menus and commands ask only whether the server has these lists. `isLaterKnown` stays false until they load.
  if (kept.hasLater) later.value ??= { saved: [], reminders: [], has_more: false };
  stored.value = kept.sections ?? null;
  joined.value = new Set(kept.joined);
  isJoinedKnown.value = true;
  setSession(kept.session);
}
