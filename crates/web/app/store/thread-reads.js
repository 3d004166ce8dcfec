// The read positions in threads that the user does not follow. The inbox has those of the followed ones.
// Only a thread with a reply behind the conversation's position needs one, so most threads cost no request.

import { getOrNull } from "../api/client.js";
import { signal, Table } from "../lib/signal.js";
import { isJoined } from "./joined.js";
import { lastReplyAt } from "./messages.js";
import { isShared } from "./session.js";
import { idAt, readUpTo } from "./unread.js";
/** @import { ThreadState } from "../api/types.js" */
/** @import { Message } from "./messages.js" */

/** The position of each conversation when the user last opened it. Reading on leaves the marks of that visit. @type {Table<string>} */
export const visitedFrom = new Table();
/** The positions that this tab has stored. @type {Table<string>} */
export const threadReads = new Table();
/** The newest reply of others in each thread, as events and "All unread" have reported it. */
export const lastReplies = signal(/** @type {Map<string, { channel: string, last: string }>} */ (new Map()));
/** Null if the server has refused. @type {Table<ThreadState | null>} */
const states = new Table();
/** The threads whose state is current, or is being read. */
const asked = signal(/** @type {Set<string>} */ (new Set()));

/** Whether neither position has passed a reply. @param {string} thread @param {{ channel: string, last: string }} reply */
export const isUnreadReply = (thread, { channel, last }) =>
  last > readUpTo(channel) && last > (threadReads.get(thread) ?? "");

/** Also forgets the threads that were read. @param {string} thread @param {{ channel: string, last: string }} reply */
export function noteReply(thread, reply) {
  const unread = [...lastReplies.peek()].filter(([id, one]) => isUnreadReply(id, one));
  lastReplies.value = new Map([...unread, [thread, reply]]);
}

/** Another device may have read a thread, or followed it. Each thread on the screen is then read again. */
export const renewThreadStates = () => void (asked.value = new Set());

/** @param {string} thread */
function stateOf(thread) {
  if (!asked.value.has(thread)) {
    asked.value.add(thread);
    getOrNull(`/v1/messages/${thread}/follow`).then((state) => states.set(thread, state));
  }
  return states.get(thread);
}

/**
 * The id behind which a thread has new replies. Null if it has none, if the user follows it, or if that is not known yet.
 * @param {Message} first the thread's first message
 */
export function newRepliesAfter(first) {
  const { id, channel } = first;
  const lastAt = lastReplyAt(first);
  if (!lastAt || !isShared() || !isJoined(channel)) return null;
  const from = [visitedFrom.get(channel) ?? readUpTo(channel), threadReads.get(id) ?? ""].sort()[1];
  if (idAt(lastAt) <= from) return null;

  const state = stateOf(id);
  if (!state || state.following) return null;
  const after = [from, state.read ?? ""].sort()[1];
  return idAt(lastAt) > after ? after : null;
}
