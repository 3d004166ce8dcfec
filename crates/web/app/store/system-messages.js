// The system messages of the open channels, as far back as their lists reach.

import { channelApi, getOrNull, withQuery } from "../api/client.js";
import { Table } from "../lib/signal.js";
import { channels } from "./channels.js";
import { resets } from "./connection.js";
import { onEvent, RECOUNTED_MAX } from "./events.js";
import { openChannel } from "./router.js";
/** @import { SystemMessage } from "../api/types.js" */

const CHANGES = ["member_added", "member_removed", "channel_changed", "messages_moved"];

/** The newest comes first. A stale list is read again when it is shown. @type {Table<{ all: SystemMessage[], next: string | null, isStale?: boolean }>} */
const lists = new Table();
/** The channels whose read is under way, each with whether it has changed since. @type {Map<string, boolean>} */
const reading = new Map();

/** A failed read ends the list, because a conversation works without it. @param {string} key @param {string} [cursor] */
async function load(key, cursor) {
  if (reading.has(key)) return;
  reading.set(key, false);
  const page = await getOrNull(withQuery(`${channelApi(key)}/system-messages`, { cursor }));
  const isStale = reading.get(key);
  reading.delete(key);

  const newer = cursor ? lists.peek(key)?.all ?? [] : [];
  lists.set(key, { all: [...newer, ...page?.system_messages ?? []], next: page?.next ?? null, isStale });
}

/** Those that are known, the oldest first. It asks for more until they reach back to `from`. @param {string} key @param {string} from an id, or "" */
export function systemMessagesOf(key, from) {
  const { all = [], next = null, isStale = true } = lists.get(key) ?? {};
  if (isStale) load(key);
  else if (next && next > from) load(key, next);
  return all.toReversed();
}

/** @param {string} key */
function outdate(key) {
  if (reading.has(key)) reading.set(key, true);
  const list = lists.peek(key);
  if (!list) return;

  // In a large channel, too many pages would ask at each join. They ask when they draw the list for another reason.
  const isCheap = key === openChannel() && (channels.peek(key)?.member_count ?? 0) <= RECOUNTED_MAX;
  if (isCheap) lists.set(key, { ...list, isStale: true });
  else list.isStale = true;
}

onEvent(({ type, channel }) => channel && CHANGES.includes(type) && outdate(channel.name));
resets.subscribe(() => lists.keys().forEach(outdate));
