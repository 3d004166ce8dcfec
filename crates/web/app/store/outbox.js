// Pending messages. Each is saved before its first request, and sent with one idempotency key until it is answered.
// So nothing is lost when the gateway, the network or the tab dies, and nothing is stored twice.
//
// An entry waits for its uploads, then fixes its body, and then posts. It holds up its conversation until it has failed.
//
// All tabs share one outbox. Only the error `aborted` or an expired file gives an entry a new key. The last 100
// discarded ids are remembered, so that a tab that has slept does not send one of them. If two tabs write at once, the
// tab whose new entry is missing saves it again. Commands and "Send later" bypass the outbox, and so does a forward,
// because the outbox would mark its target as read.

import { ask, askOverHttp, exactChannelApi, explain, sentence } from "../api/client.js";
import { backOff, KEY_AGE_MAX_MS, keyAfter, newKey, retryKey, staysQueued } from "../api/retry.js";
import { t } from "../lib/language.js";
import { signal } from "../lib/signal.js";
import { typedNames } from "../text/typed-names.js";
import { join } from "./joined.js";
import { askToPersist, onOtherTab, read, write } from "./keep.js";
import { lastIds, peekMessage, readPage } from "./messages.js";
import { confirmed, isWaiting, me } from "./session.js";
import { addMessage } from "./timelines.js";
import { skipUnread } from "./inbox.js";
import { resolveNames, warnOfUnknown } from "./typed-names.js";
import { warnOfUnnotified } from "./unreached.js";
import { markRead, readUpTo } from "./unread.js";
import { isExpired, isOnlyInMemory, needsUpload, renewed, withChange } from "./unsent-file.js";
/** @import { Timeline } from "./timeline.js" */
/** @import { UnsentFile } from "./unsent-file.js" */

/** `text` is as the API takes it, and `fields` go into the request's body. The ids in `files` follow from `attached`. */
/**
 * @typedef {{ channel: string, text: string, thread?: string | null, broadcast?: boolean, files?: string[],
 *   attached?: UnsentFile[], fields?: Record<string, unknown> }} Post
 */
/**
 * `after` is the conversation's last id at the first request. `canStop` comes after a long wait.
 * With `hasNames`, the text has names that are not yet turned into usernames. `unknown` has those of nobody.
 * `triedAt` is null before the first request. Old entries lack it. With `isUnsaved`, only this tab has the entry.
 * @typedef {Post & { id: string, key: string, at: number, user: string, triedAt?: number | null,
 *   state: "uploading" | "sending" | "waiting" | "failed", isUnsaved?: boolean,
 *   reason?: string, after?: string, canStop?: boolean, hasNames?: boolean, unknown?: string[] }} Entry
 */

const NAME = "outbox";
/** The ids of the last discarded entries. A tab that has slept cannot tell them from entries that a race of writes has lost. */
const DISCARDED = "discarded";
const DISCARDED_MAX = 100;
const WAITING_AFTER_MS = 1_000;
const STOP_AFTER_MS = 10_000;
/** A tab hears of another tab's write within this time. */
const RACE_MS = 2_000;
const CLOCKS_APART_MS = 60_000;
/** The server's sentences name a private conversation by its key. @type {Record<string, string>} */
const REASONS = {
  channel_archived: t("The channel is archived."),
  thread_elsewhere: t("The thread has moved to another channel."),
  channel_not_found: t("You are no longer in this conversation, or it was deleted."),
};

export const outbox = signal(/** @type {Entry[]} */ ([]));
/** The id of the last message that this tab has posted. */
export const lastStored = signal("");
/** The conversations whose queue runs. @type {Set<string>} */
const busy = new Set();
/** By the id of their entry. @type {Map<string, (text: string) => void>} */
const listeners = new Map();
/** The ids of the entries that this tab has made. @type {Set<string>} */
const own = new Set();

export const failedEntries = () => outbox.value.filter(({ state }) => state === "failed");

/** Whether the entry outlasts this tab. @param {Entry} entry */
export const isSafe = ({ isUnsaved, attached = [] }) => !isUnsaved && !attached.some(isOnlyInMemory);

/** Whether the entry waits for the files of an earlier one. @param {Entry} entry */
export function isHeldUp({ id, channel, state, triedAt }) {
  if (state !== "sending" || triedAt !== null) return false;
  const first = outbox.value.find((one) => one.id === id || (one.channel === channel && one.state === "uploading"));
  return first?.state === "uploading";
}

/** @param {string} id */
const entryOf = (id) => outbox.peek().find((entry) => entry.id === id);

/**
 * A tab of an older release posts each entry of its user, also without its uploads and `fields`.
 * So the storage names the user of such an entry as `author`, which that page does not read.
 * @param {Entry} entry
 */
function forStorage(entry) {
  const { user, fields, files, attached } = entry;
  return fields || (attached?.length && !files) ? { ...entry, user: "", author: user } : entry;
}

/** @returns {Entry[]} */
const readEntries = () =>
  read(NAME, /** @type {(Entry & { author?: string })[]} */ ([]))
    .map(({ author, ...entry }) => ({ ...entry, user: author ?? entry.user }));

/** Other tabs write to the same list. @param {string} id @param {Entry | null} next */
function store(id, next) {
  const put = (/** @type {Entry[]} */ entries, /** @type {boolean} */ isUnsaved) => {
    const all = entries.some((entry) => entry.id === id) || !next ? entries : [...entries, next];
    return all.flatMap((entry) => (entry.id !== id ? entry : next ? { ...next, isUnsaved } : []));
  };
  const isSaved = write(NAME, put(readEntries(), false).map(forStorage));
  outbox.value = put(outbox.peek(), !isSaved);
  if (next) return;

  listeners.delete(id);
  own.delete(id);
}

/** @param {string} id @param {Partial<Entry>} fields */
function change(id, fields) {
  const entry = entryOf(id);
  if (entry) store(id, { ...entry, ...fields });
}

/** The state of an entry whose ids of files are not fixed yet. @param {UnsentFile[]} attached @returns {Partial<Entry>} */
function stateWith(attached) {
  const refused = attached.find(({ reason }) => reason);
  if (refused) return { attached, state: "failed", reason: `${refused.name}: ${refused.reason}` };
  if (attached.some(needsUpload)) return { attached, state: "uploading" };
  return { attached, state: "sending", files: attached.flatMap(({ id }) => id ?? []) };
}

/** @param {string} key @param {Partial<UnsentFile>} fields */
export function changeEntryFile(key, fields) {
  for (const entry of outbox.peek()) {
    const attached = withChange(entry.attached ?? [], key, fields);
    if (!attached) continue;
    change(entry.id, entry.state === "uploading" ? stateWith(attached) : { attached });
    run(entry.channel);
  }
}

/**
 * Shows a message at once, and sends it. Posting joins a public channel.
 * @param {Post} post
 * @param {(text: string) => void} [onStored]
 */
export function send(post, onStored) {
  const key = newKey();
  const hasNames = typedNames(post.text).length > 0;
  own.add(key);
  if (onStored) listeners.set(key, onStored);
  const uploads = !post.files && post.attached?.length ? stateWith(post.attached.map(renewed)) : {};
  store(key, {
    ...post,
    id: key,
    key,
    at: Date.now(),
    triedAt: null,
    user: me(),
    state: "sending",
    hasNames,
    ...uploads,
  });
  // The message may be stored much later, behind others that the user has not seen.
  if (!post.thread) skipUnread(post.channel, true);
  run(post.channel);
}

/** @param {Entry} entry */
const isTooOld = ({ at, triedAt = at }) => triedAt !== null && Date.now() - triedAt > KEY_AGE_MAX_MS;

/** The key stays, so a message that is already stored is not doubled. @param {Entry} entry */
export function tryAgain(entry) {
  const { id, channel, files, attached } = entry;
  // The user has read that a message of this age may be stored already.
  const times = isTooOld(entry) ? { at: Date.now(), triedAt: Date.now() } : {};
  const uploads = !files && attached ? stateWith(attached.map((file) => renewed({ ...file, reason: undefined }))) : {};
  change(id, { ...times, state: "sending", reason: undefined, canStop: false, ...uploads });
  run(channel);
}

/** @param {Entry} entry */
export const stopTrying = ({ id }) => change(id, { state: "failed", reason: t("It may have been stored.") });

/** @returns {string[]} */
const discarded = () => read(DISCARDED, []);

/** @param {Entry} entry */
export function discard({ id, channel }) {
  // In this order, no tab takes the entry for a lost one.
  write(DISCARDED, [...discarded(), id].slice(-DISCARDED_MAX));
  store(id, null);
  run(channel);
}

/**
 * The entries to show at the end of a timeline. A message's event or page can come before the response to its post.
 * The entry is left out then, so that the message is not shown twice.
 * @param {Timeline} timeline
 */
export function pendingIn(timeline) {
  const { ids, isAtEnd, status } = timeline.window.value;
  const isStored = (/** @type {Entry} */ { after, at, state, user, text, thread }) =>
    after !== undefined && state !== "failed" && ids.some((id) => {
      const other = id > after ? peekMessage(id) : undefined;
      // Without a known last id, only the clock tells an earlier message with the same text from this one.
      if (other && !after && Date.parse(other.posted_at) < at - CLOCKS_APART_MS) return false;
      return other?.user === user && other.text === text && (other.thread ?? null) === (thread ?? null);
    });
  return outbox.value.filter((entry) => (isAtEnd || status !== "ready") && timeline.shows(entry) && !isStored(entry));
}

/** One after the other, so that the order stays. A failed one does not hold up the next. @param {string} channel */
async function run(channel) {
  if (busy.has(channel)) return;
  busy.add(channel);
  const next = () => outbox.peek().find((entry) => entry.channel === channel && entry.state !== "failed");
  for (let entry = next(); entry && entry.state !== "uploading"; entry = next()) {
    const { id } = entry;
    const timers = [
      setTimeout(() => wait(id), WAITING_AFTER_MS),
      setTimeout(() => change(id, { canStop: true }), STOP_AFTER_MS),
    ];
    await confirmed;
    if (entryOf(id)?.hasNames) await resolve(id);
    await deliver(id);
    timers.forEach(clearTimeout);
  }
  busy.delete(channel);
}

/** A key belongs to one text, so the text is final before the first request. @param {string} id */
async function resolve(id) {
  const { text, unknown, error } = await resolveNames(entryOf(id)?.text ?? "");
  // Another tab may have been quicker.
  if (!entryOf(id)?.hasNames) return;
  change(id, error ? { state: "failed", reason: error } : { text, unknown, hasNames: false });
}

/** @param {Entry} entry */
const isPosting = ({ state }) => state === "sending" || state === "waiting";

/** The refusal proves that the message is not stored, so its body may change. @param {Entry} entry */
function uploadAgain({ id, key, attached = [] }) {
  const untried = { key: keyAfter(key), files: undefined, after: undefined, triedAt: null, canStop: false };
  const entry = entryOf(id);
  // The user may have stopped it, or another tab may have been quicker.
  if (entry?.key === key && isPosting(entry)) change(id, { ...untried, ...stateWith(attached.map(renewed)) });
}

/** @param {string} id */
async function deliver(id) {
  for (let failures = 1, entry; (entry = entryOf(id)) && isPosting(entry); failures += 1) {
    const { channel, key, text, thread, broadcast, files, fields } = entry;
    if (discarded().includes(id)) return store(id, null);
    if (isTooOld(entry)) {
      return change(id, {
        state: "failed",
        reason: t("It is too old to be sent again safely. It may have been stored."),
      });
    }
    if (entry.after === undefined) change(id, { after: lastIds.get(channel) ?? "", triedAt: Date.now() });
    const body = {
      text,
      thread: thread ?? undefined,
      broadcast: broadcast || undefined,
      files: files?.length ? files : undefined,
      ...fields,
    };
    const response = await ask("POST", `${exactChannelApi(channel)}/messages`, { key, body }).catch(() => null);
    if (response && response.status < 300 && response.body.message) {
      return stored(id, response.body.message, response.copies);
    }
    if (response?.body.code === "file_not_found" && entry.attached?.some(isExpired)) return uploadAgain(entry);
    const nextKey = retryKey(key, response);
    if (nextKey !== key) {
      change(id, { key: nextKey });
      if (failures === 1) continue;
    } else if (response && response.status >= 400 && !staysQueued(response)) {
      const reason = REASONS[response.body.code ?? ""] ??
        sentence(explain(response.body) ?? t("The server refused it."));
      return change(id, { state: "failed", reason });
    }
    wait(id);
    await backOff(failures, response);
  }
}

/** @param {string} id @param {import("../api/types.js").Message} message @param {number} [copies] */
function stored(id, message, copies) {
  listeners.get(id)?.(message.text);
  warnOfUnknown(entryOf(id)?.unknown ?? []);
  warnOfUnnotified(message.channel, message.text, { posted: message });
  // The event of a message from before this page's start may never come.
  const isLate = (entryOf(id)?.at ?? Infinity) < Math.max(Date.now() - WAITING_AFTER_MS, performance.timeOrigin);
  if (isLate && !message.thread) markingRead = markingRead.then(() => passOwn(message)).catch(() => {});
  store(id, null);
  addMessage(message, { copies, storedAt: Date.now() });
  lastStored.value = message.id;
  join(message.channel).catch(() => {});
}

/** One after the other, because each moves the position for the next. */
let markingRead = Promise.resolve();

/** The event of a late message may come before the web app knows what is read. @param {import("../api/types.js").Message} message */
async function passOwn({ channel, id }) {
  const [previous] = (await readPage(channel, null, { before: id, limit: 1 })).messages;
  if ((previous?.id ?? "") <= readUpTo(channel)) markRead(channel, id);
}

/** @param {string} id */
async function wait(id) {
  if (entryOf(id)?.state !== "sending") return;
  change(id, { state: "waiting", reason: t("Waiting for the connection") });
  askToPersist();
  if (isWaiting.peek()) return;

  /** @type {import("../api/client.js").ApiResponse<import("../api/types.js").Cluster> | null} */
  const cluster = await askOverHttp("GET", "/v1/cluster").catch(() => null);
  const isLeaderless = cluster?.status === 200 && !cluster.body.nodes?.some(({ state }) => state === "primary");
  if (isLeaderless && entryOf(id)?.state === "waiting") change(id, { reason: t("Waiting for a new primary") });
}

const savedEntries = () => readEntries().filter(({ user }) => user === me());

/** Of two writes at one instant, only the later stays. If the other tab has sent the entry instead, its key prevents a double. */
function restoreOverwritten() {
  // A sign-out removes the whole list.
  if (!read(NAME, null)) return;

  const known = [...readEntries().map(({ id }) => id), ...discarded()];
  for (const entry of outbox.peek()) {
    const isJustSaved = own.has(entry.id) && !entry.isUnsaved && Date.now() - entry.at < RACE_MS;
    if (isJustSaved && !known.includes(entry.id)) store(entry.id, entry);
  }
}

// All tabs have one list, so that their messages keep their order. An entry that is under way here stays until its response.
onOtherTab((name) => {
  if (name !== NAME) return;
  restoreOverwritten();

  const saved = savedEntries();
  const before = outbox.peek();
  const isUnderWay = (/** @type {Entry} */ entry) =>
    busy.has(entry.channel) && isPosting(entry) && entry.triedAt !== null && !saved.some(({ id }) => id === entry.id);
  const unsaved = before.filter(({ isUnsaved }) => isUnsaved);
  const others = [...before.filter(isUnderWay), ...saved].filter((entry) => !unsaved.some(({ id }) => id === entry.id));
  outbox.value = [...others, ...unsaved].sort((a, b) => a.at - b.at);

  // The other tab may be closed before the connection is back, or right after an upload.
  for (const { channel, state } of saved) if (state === "waiting") run(channel);
  for (const { channel, state } of before) if (state === "uploading") run(channel);
});

/** Sends what an earlier visit has left. Several tabs may do so: the key makes that harmless. */
export function resumeOutbox() {
  outbox.value = savedEntries();
  for (const { channel } of outbox.peek()) run(channel);
}
