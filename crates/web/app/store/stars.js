// The starred messages of the conversations that the user has opened. One read finds them, and events keep them current.

import { channelApi, getOrNull } from "../api/client.js";
import { Table } from "../lib/signal.js";
import { coalesced } from "./batch.js";
import { resets } from "./connection.js";
import { onEvent } from "./events.js";
import { isJoined } from "./joined.js";
/** @import { MessagePage } from "../api/types.js" */

const READ_MAX = 50;

/** By conversation. @type {Table<{ ids: string[], areAll: boolean }>} */
export const stars = new Table();
/** @type {Map<string, { read: () => unknown, isReading: boolean }>} */
const followed = new Map();

/** @param {string} key */
function forget(key) {
  followed.delete(key);
  stars.delete(key);
}

/** @param {string} key */
function follow(key) {
  const read = coalesced(async () => {
    own.isReading = true;
    /** @type {MessagePage | null} */
    const page = await getOrNull(`${channelApi(key)}/stars?order=desc&limit=${READ_MAX}`);
    own.isReading = false;
    if (followed.get(key) !== own) return;

    if (!page) return forget(key);
    const ids = page.messages.filter(({ deleted_at }) => !deleted_at).map(({ id }) => id);
    stars.set(key, { ids, areAll: !page.has_more });
  });
  /** @type {{ read: () => unknown, isReading: boolean }} */
  const own = { read, isReading: false };
  followed.set(key, own);
  read();
}

/** Call it again after a reset. Returns the function for leaving: then only a member still gets events. @param {string} key */
export function needStars(key) {
  if (!followed.has(key)) follow(key);
  return () => {
    if (!isJoined(key)) forget(key);
  };
}

resets.subscribe(() => [...followed.keys()].forEach(forget));

onEvent(({ type, message }) => {
  const own = message && followed.get(message.channel);
  if (!message || !own || !["message_starred", "message_unstarred", "message_deleted"].includes(type)) return;

  // The event of a private conversation does not say whether other stars are left.
  const known = stars.peek(message.channel);
  if (!known || own.isReading || (type === "message_unstarred" && !message.starred_by)) return void own.read();

  const others = known.ids.filter((id) => id !== message.id);
  const isStarred = type !== "message_deleted" && message.starred_by?.length !== 0;
  stars.set(message.channel, { ...known, ids: isStarred ? [...others, message.id] : others });
});
