// The user's new items. The cluster lists them, and this browser hides those that it has seen since.
// All counts come from this one list. A cluster without accounts has no inbox.

import { ask, channelApi, getOrNull, reasonOf, request, withQuery } from "../api/client.js";
import { pause } from "../api/retry.js";
import { t } from "../lib/language.js";
import { computed, signal } from "../lib/signal.js";
import { coalesced } from "./batch.js";
import { loadChanges, merges, mirror } from "./changes.js";
import { peekMessage } from "./messages.js";
import { ITEMS_MAX, newestFirst } from "./mirror.js";
import { need } from "./named.js";
import { notify } from "./notice.js";
import { defineAction, Guesses } from "./queue.js";
import { readThrough, unreadAgain } from "./read-through.js";
import { isShared } from "./session.js";
import { isGrowing } from "./streams.js";
import { threadReads } from "./thread-reads.js";
import { findNewest, justBefore, markRead, mentionsIn, onStoredRead, readUpTo, unread } from "./unread.js";
/** @import { InboxPage, InboxSummary, Level, NewItem } from "../api/types.js" */
/** @import { Kind } from "./queue.js" */

/** The cluster lists this many items of one thread. */
const LISTED_MAX = 100;
const MARKED_MAX = 100;
/** A busy channel causes no more reads than one in this time. */
const PAUSE_MS = 400;

/** Null without an inbox. */
export const summary = signal(/** @type {InboxSummary | null} */ (null));
/** Whether the cluster has responded, also that it has no inbox. */
export const isInboxKnown = signal(false);
/** While it loads, an account is assumed to have one, so that the navigation does not change afterwards. */
export const hasInbox = () => summary.value || (isShared() && !isInboxKnown.value);
/** The items that the user has dismissed here, until a read of the cluster confirms it. @type {Guesses<boolean>} */
const hidden = new Guesses();

let pausing = Promise.resolve();
/** Resolves when `summary` has the last response. */
let showing = Promise.resolve();

/** Hundreds of done messages can hide older items from the summary. The pages reach them. @param {NewItem[]} items */
async function olderToo(items) {
  const all = new Map(items.map((item) => [item.id, item]));
  for (let cursor = ""; all.size < LISTED_MAX;) {
    /** @type {InboxPage | null} */
    const page = await getOrNull(withQuery("/v1/inbox", { cursor }));
    for (const { reason, message: { id, channel, thread, broadcast } } of page?.items ?? []) {
      if (reason && !all.has(id)) all.set(id, { id, channel, reason, thread, broadcast });
    }
    if (!(cursor = page?.next ?? "")) break;
  }
  return newestFirst([...all.values()]);
}

/** @param {InboxSummary | null} response It may belong to the mirror, so it stays unchanged. */
async function show(response) {
  const lacksOlder = response?.has_more && response.items.length < LISTED_MAX;
  const next = lacksOlder ? { ...response, items: await olderToo(response.items) } : response;
  summary.value = next;
  isInboxKnown.value = true;

  const fromAnywhere = next?.items.filter((one) => one.reason === "mention" || isReminder(one)) ?? [];
  need("inbox", fromAnywhere.map(({ channel }) => channel));
}

const showMirror = coalesced(() => show(mirror.peek()?.inbox ?? summary.peek()));
merges.subscribe(() => showing = showMirror());

export const loadInbox = coalesced(async () => {
  if (!isShared()) return;
  await loadChanges();
  await showing;
  pausing = pause(PAUSE_MS);
}, () => pausing);

// `isNew` hides the items that a position has passed, so most moves need no read. A passed reply can change its thread.
onStoredRead((key, mayBeBack) => {
  const { items = [], has_more } = summary.peek() ?? {};
  if (mayBeBack || has_more || items.some(({ channel, thread }) => channel === key && thread)) loadInbox();
});

/** @param {{ reason: string }} item */
export const isReminder = ({ reason }) => reason === "reminder";

/** @param {NewItem} item */
const isNew = ({ id, channel, thread, broadcast, edited }) =>
  !hidden.get(id) && (edited || (thread && !broadcast) || id > readUpTo(channel));

/** The messages that the user has not seen, newest first. */
export const newItems = computed(() => summary.value?.items.filter((one) => !isReminder(one) && isNew(one)) ?? []);

/** All that waits in the inbox. No read position ends a due reminder. */
export const inboxItems = computed(() => [
  ...summary.value?.items.filter((one) => isReminder(one) && !hidden.get(one.id)) ?? [],
  ...newItems.value,
]);

/** Followed threads and "all messages" put no number beside their channel. @param {{ reason: string }} item */
export const isCounted = ({ reason }) => reason !== "reply" && reason !== "channel";

/** Whether the conversation itself shows an item, and not only its thread. @param {Pick<NewItem, "channel" | "thread" | "broadcast">} item @param {string} key */
export const isShownIn = ({ channel, thread, broadcast }, key) => channel === key && (!thread || Boolean(broadcast));

const counts = computed(() => {
  /** @type {Map<string, number>} */
  const all = new Map();
  for (const { channel } of newItems.value.filter(isCounted)) all.set(channel, (all.get(channel) ?? 0) + 1);
  return all;
});

/** The number beside a conversation. @param {string} key */
export const countIn = (key) => summary.value ? counts.value.get(key) ?? 0 : mentionsIn(key);

/** @param {string} key @returns {Level} */
export const levelOf = (key) => summary.value?.levels[key] ?? "mentions";

/** Whether each message of a conversation reaches the inbox. @param {string} key */
export const hearsAll = (key) => ["all", "all_with_replies"].includes(levelOf(key));

/** For a write that does not wait offline. Gives whether it succeeded. @param {() => Promise<unknown>} write */
export async function changeInbox(write) {
  const isStored = await write().then(() => true, (error) => void notify(reasonOf(error)));
  await loadInbox();
  return Boolean(isStored);
}

/** @param {{ ids: string[] }} action @param {Promise<unknown>} ended */
const hide = ({ ids }, ended) => ids.forEach((id) => hidden.show(id, true, ended));

/** The calls of `readThrough` that are under way. An undo must come after them. @type {Promise<unknown>} */
let reading = Promise.resolve();

/** `read` has the conversations that may be read afterwards, and all done ids. @type {Kind<{ ids: string[], read?: { keys: string[], ids: string[] } }>} */
const DONE = {
  send: ({ ids }, key) => ask("POST", "/v1/inbox/done", { key, body: { ids } }),
  show: hide,
  settle({ read }, isStored) {
    if (isStored && read) reading = reading.then(() => Promise.all(read.keys.map((key) => readThrough(key, read.ids))));
    return loadInbox();
  },
  failure: (_, reason) => t("A message was not marked as done. {reason}", { reason }),
};
const setDone = defineAction("done", DONE);

/**
 * Gives whether the server has stored it.
 * @param {string[]} ids @param {string[]} [keys] conversations that are then read, if they have nothing else unread
 */
export async function markDone(ids, keys) {
  const parts = [];
  for (let from = 0; from < ids.length; from += MARKED_MAX) {
    const isLast = from + MARKED_MAX >= ids.length;
    parts.push(setDone({ ids: ids.slice(from, from + MARKED_MAX), read: isLast && keys ? { keys, ids } : undefined }));
  }
  return (await Promise.all(parts)).every(Boolean);
}

/** With its `channel`, the message also becomes unread again. @type {Kind<{ id: string, channel?: string }>} */
const UNDONE = {
  send: ({ id }, key) => ask("DELETE", `/v1/messages/${id}/done`, { key }),
  show: ({ id }, ended) => hidden.show(id, false, ended),
  async settle({ id, channel }, isStored) {
    await reading;
    if (isStored && channel) unreadAgain({ id, channel });
    await loadInbox();
  },
  failure: (_, reason) => t("A message was not put back into the inbox. {reason}", { reason }),
};
const setUndone = defineAction("undone", UNDONE);

/** @param {string} id @param {string} [channel] */
export const undoDone = (id, channel) => summary.value && setUndone({ id, channel });

/** Shows a dismissed reminder again, while the action that fires it anew waits behind "Done". @param {string} id */
export const unhide = (id) => hidden.forget(id);

/** @type {Kind<{ thread: string, id: string, ids: string[] }>} */
const THREAD_READ = {
  send: ({ thread, id }, key) => ask("PUT", `/v1/messages/${thread}/read?id=${id}`, { key }),
  show: hide,
  settle: () => loadInbox(),
  failure: (_, reason) => t("A thread was not marked as read. {reason}", { reason }),
};
const setThreadRead = defineAction("thread-read", THREAD_READ);

/** @param {string} thread @param {string} id */
const newUpTo = (thread, id) =>
  newItems.value.filter((item) => item.thread === thread && item.id <= id && !item.edited).map((item) => item.id);

/** Stores a thread's position, also one that moves back, and also if the user does not follow. @param {string} thread @param {string} id */
export function setThreadPosition(thread, id) {
  threadReads.set(thread, id);
  setThreadRead({ thread, id, ids: newUpTo(thread, id) });
}

/** Ends the items of a thread, if it has any. @param {string} thread @param {string} id the last reply that the user has seen */
export function markThreadRead(thread, id) {
  if (newUpTo(thread, id).length) setThreadPosition(thread, id);
}

/** Whether the summary may lack older ones of these items. @param {(item: NewItem) => boolean} isOne */
export function mayBeCut(isOne) {
  const { items = [], has_more } = summary.value ?? {};
  return Boolean(has_more) && (items.length >= ITEMS_MAX || items.filter(isOne).length >= LISTED_MAX);
}

/** After a post or a join, earlier messages count as read. This stops before the first one that is meant for the user, or still grows. @param {string} key */
export async function skipUnread(key, isKnown = false) {
  if (!isKnown && !unread.peek(key)?.newest) await findNewest(key);
  const newest = unread.peek(key)?.newest;
  if (!newest || newest <= readUpTo(key)) return;
  if (isShared()) await loadInbox();
  const isShown = (/** @type {NewItem} */ one) => isShownIn(one, key);
  const first = newItems.value.findLast((one) => isShown(one) && !one.edited)?.id ??
    (isGrowing(peekMessage(newest)) && newest);
  if (!mayBeCut(isShown)) markRead(key, first && first <= newest ? justBefore(first) : newest);
}

/** @param {string} key @param {Level} level */
export const setLevel = (key, level) =>
  changeInbox(() => request("PUT", `${channelApi(key)}/notifications`, { level }));
