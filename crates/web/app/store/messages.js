// Messages by id. Lists hold only ids, so a message looks the same wherever it is shown.

import { channelApi, get, withQuery } from "../api/client.js";
import { signal, Table } from "../lib/signal.js";
import { coalesced } from "./batch.js";
import { needToo } from "./named.js";
import { noteAuthor } from "./people.js";
import { notOlder } from "./streams.js";
/** @import { KnownPath, ResponseOf } from "../api/routes.js" */
/** @import { Message as Plain, MessagePage, Reaction } from "../api/types.js" */

/** `copies` and `storedAt` exist for a message that this tab has sent. */
/** @typedef {{ copies?: number, storedAt?: number, isDeleting?: boolean, isRemovingFile?: boolean }} Local */
/** @typedef {Plain & Local & { starred_by: string[], reactions: Reaction[] }} Message */
/** @typedef {(message: Message) => Message} Guess */

const CHANGES_MAX = 2_000;

/** As the server has sent them. @type {Map<string, Message>} */
const fromServer = new Map();
/** With the user's changes that are under way. Null: the server has no such message. @type {Table<Message | null>} */
const shown = new Table();
/** @type {Map<string, Guess[]>} */
const guesses = new Map();
/** The tick of the last event about a message. A response that was asked for before it may be outdated. @type {Map<string, number>} */
const changedAt = new Map();
/** @type {Map<string, () => Promise<void>>} */
const rereading = new Map();
/** The greatest id of each conversation, also of a reply. @type {Map<string, string>} */
export const lastIds = new Map();
/** Messages that have got a reply while they were not on the screen. @type {Set<string>} */
const replied = new Set();
/** The last piece of each growing message, until the next frame. @type {Map<string, Plain>} */
const grown = new Map();
/** The new id of each message that has turned out to have moved. @type {Table<string>} */
const moves = new Table();
/** Changes when a message loses its row, or gets it back. */
export const removals = signal(0);
let tick = 0;

/** Undefined while it is loaded, and null if it does not exist. A message that is not known is asked for. @param {string} id */
export function message(id) {
  if (replied.delete(id) || (shown.peek(id) === undefined && !rereading.has(id))) reread(id);
  return shown.get(id);
}

/** Like `message`, but it asks the server for nothing. @param {string} id */
export const heldMessage = (id) => shown.get(id);

/** The message under its new id, once a read of this id has shown that it has moved. @param {string | null} id */
export function movedTo(id) {
  const newId = id && moves.get(id);
  return newId ? message(newId) : null;
}

/** As the server has sent it. It asks for nothing, and the caller does not depend on it. @param {string} id */
export const peekMessage = (id) => fromServer.get(id);

/** The replies that are not deleted. Until an older thread is recounted, all of them count. @param {Plain | null | undefined} message */
export const countReplies = (message) => message?.living_reply_count ?? message?.reply_count ?? 0;

/** @param {Plain} message */
export const lastReplyAt = (message) =>
  typeof message.living_reply_count === "number" ? message.last_living_reply_at : message.last_reply_at;

/** A deleted message keeps its row only as the way to its replies. @param {string} id */
export const isGone = (id) => Boolean(shown.peek(id)?.deleted_at && !countReplies(shown.peek(id)));

/** Whether the channel's list has this message. @param {{ thread?: string | null, broadcast?: boolean }} message */
export const isInChannel = ({ thread, broadcast }) => !thread || Boolean(broadcast);

/** @param {string} id */
function show(id) {
  const known = fromServer.get(id);
  const wasGone = isGone(id);
  if (known) shown.set(id, (guesses.get(id) ?? []).reduce((message, guess) => guess(message), known));
  if (isGone(id) !== wasGone) removals.value = removals.peek() + 1;
}

/** @param {Plain & { copies?: number, storedAt?: number }} plain */
function put(plain) {
  const old = fromServer.get(plain.id);
  const { copies = old?.copies, storedAt = old?.storedAt, starred_by, reactions, ...rest } = notOlder(plain, old);
  const next = { ...rest, starred_by: starred_by ?? [], reactions: reactions ?? [], copies, storedAt };
  // An equal record is kept, so that its row is not drawn again.
  if (old && JSON.stringify(old) === JSON.stringify(next)) return;
  fromServer.set(next.id, next);
  if (next.id > (lastIds.get(next.channel) ?? "")) lastIds.set(next.channel, next.id);
  noteAuthor(next.user);
  show(next.id);
}

/** Takes a message as it was posted. A known record is never older. @param {Plain} plain @param {object} [receipt] */
export function learnPosted(plain, receipt) {
  const isOutdated = !fromServer.has(plain.id) && changedAt.has(plain.id);
  put({ ...(fromServer.get(plain.id) ?? plain), ...receipt });
  if (isOutdated) reread(plain.id);
}

/** @typedef {Partial<Record<"items" | "threads", { message: Plain }[]>>} Wrapped */

/**
 * Reads a page of messages, such as a search, and puts them into the store. The inbox's lists wrap each message.
 * @template {string} Path
 * @param {KnownPath<"GET", Path>} path @param {AbortSignal} [signal]
 * @returns {Promise<ResponseOf<"GET", Path> & MessagePage>}
 */
export async function readMessages(path, signal, read = get) {
  const since = tick;
  const page = /** @type {MessagePage & Wrapped} */ (await read(path, { signal }));
  page.messages ??= (page.items ?? page.threads ?? []).map(({ message }) => message);
  if (!/^\/v1\/(channels|messages)\//.test(path)) needToo(page.messages.map(({ channel }) => channel));
  for (const plain of page.messages) {
    const isOutdated = (changedAt.get(plain.id) ?? 0) > since;
    if (!isOutdated || !fromServer.has(plain.id)) put(plain);
    if (isOutdated) reread(plain.id);
  }
  return /** @type {any} */ (page);
}

/**
 * A page of a thread's replies, or of a channel without its replies.
 * @param {string} key @param {string | null} thread @param {Record<string, string | number | undefined>} query
 * @returns {Promise<MessagePage>}
 */
export function readPage(key, thread, query) {
  if (thread) return readMessages(withQuery(`/v1/messages/${encodeURIComponent(thread)}/replies`, query));
  return readMessages(withQuery(`${channelApi(key)}/messages`, { ...query, replies: false }));
}

/** Reads a message again. Many changes at once cause one more read. @param {string} id */
export function reread(id) {
  const run = rereading.get(id) ?? coalesced(async () => {
    const since = tick;
    const response = await get(`/v1/messages/${encodeURIComponent(id)}`).catch(() => null);
    const isOutdated = (changedAt.get(id) ?? 0) > since;
    if (response) put(response.message);
    if (response && response.message.id !== id) {
      moves.set(id, response.message.id);
      fromServer.delete(id);
    }
    if (!fromServer.has(id)) shown.set(id, null);
    if (isOutdated) run();
  });
  rereading.set(id, run);
  return run();
}

/** An event has changed a message. Events of private conversations do not carry all of it. @param {string} id @param {Plain} [plain] */
export function hearOfChange(id, plain) {
  changedAt.delete(id);
  changedAt.set(id, ++tick);
  if (changedAt.size > CHANGES_MAX) changedAt.delete(changedAt.keys().next().value ?? "");
  if (!fromServer.has(id)) return;
  if (plain?.starred_by) put(plain);
  else reread(id);
}

function showGrown() {
  for (const { id, text, stream } of grown.values()) {
    const old = fromServer.get(id);
    if (old) put({ ...old, text, stream });
  }
  grown.clear();
}

/** A piece changes only the text and the stream, and those have an order. So it outdates no read of a known message. @param {Plain} plain */
export function hearOfChunk(plain) {
  if (!fromServer.has(plain.id)) return hearOfChange(plain.id);
  if (!grown.size) requestAnimationFrame(showGrown);
  grown.set(plain.id, notOlder(plain, grown.get(plain.id)));
}

/** Without the delay, each member of a channel would read the message again. @param {string} id the first of a thread */
export function hearOfReply(id) {
  if (!fromServer.has(id) || shown.isWatched(id)) return hearOfChange(id);
  if (replied.size > CHANGES_MAX) replied.forEach((old) => fromServer.has(old) || replied.delete(old));
  replied.add(id);
}

/**
 * Shows a change of the user until `work` has ended. The guess must do no harm if the message already has the change.
 * @template T
 * @param {string} id @param {Guess} guess @param {() => Promise<T>} work
 */
export async function withOptimisticUpdate(id, guess, work) {
  guesses.set(id, [...guesses.get(id) ?? [], guess]);
  show(id);
  try {
    return await work();
  } finally {
    const left = (guesses.get(id) ?? []).filter((other) => other !== guess);
    if (left.length) guesses.set(id, left);
    else guesses.delete(id);
    show(id);
  }
}

export const countMessages = () => shown.size;

/** Frees the messages that no list holds and no view shows. It gives those that only a view holds. @param {Set<string>} listed */
export function sweepMessages(listed) {
  const others = shown.keys().filter((id) => !listed.has(id));
  for (const id of others) {
    if (shown.isWatched(id) || guesses.has(id)) continue;
    for (const records of [fromServer, shown, rereading]) records.delete(id);
  }
  return others.filter((id) => fromServer.has(id));
}
