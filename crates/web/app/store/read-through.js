// Reads a conversation without a visit, if nothing in it is left to see.

import { isJoined } from "./joined.js";
import { readPage } from "./messages.js";
import { isOwnWriting } from "./session.js";
import { hasUnread, justBefore, markRead, markUnread, mentionsIn, readUpTo, sendPositions } from "./unread.js";

const UNREAD_MAX = 100;

/** The done messages that `readThrough` has passed. @type {Set<string>} */
const passed = new Set();

/**
 * Reads a conversation whose unread messages are all done, deleted, or the user's own. It never rejects.
 * @param {string} key @param {string[]} done
 */
export async function readThrough(key, done) {
  if (!isJoined(key) || !hasUnread(key)) return;
  const after = readUpTo(key);
  const page = await readPage(key, null, { order: "asc", after, limit: UNREAD_MAX }).catch(() => null);
  // The user may have marked a message as unread meanwhile.
  if (!page?.messages.length || page.has_more || readUpTo(key) < after) return;
  const { messages } = page;
  if (!messages.every((one) => isOwnWriting(one) || one.deleted_at || done.includes(one.id))) return;
  for (const { id } of messages) if (done.includes(id)) passed.add(id);
  markRead(key, messages[messages.length - 1].id);
}

/** Undoes `readThrough` for a message, so that it can be new again. @param {{ id: string, channel: string }} message */
export function unreadAgain({ id, channel }) {
  if (!passed.delete(id) || id > readUpTo(channel)) return;
  markUnread(channel, justBefore(id), mentionsIn(channel));
  // The cluster lists the item only once it has the position.
  sendPositions();
}
