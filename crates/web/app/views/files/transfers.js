// Uploads each file that a draft or a waiting message names, and writes the result into that record.
//
// So an upload goes on when its file moves into the outbox, begins again after a reload, and ends with its record.
// The tab that uploads a file renews a lease in local storage, and other tabs wait for it.
// Two uploads of one file do no harm, because they have one idempotency key.
//
// The lease replaces Web Locks, which plain HTTP lacks. The cluster removes a file without a message after 24 hours, so
// the web app uploads it again after 23. An entry whose ids are fixed uploads again only after `file_not_found`, which
// proves that its message was not stored.

import { reasonOf } from "../../api/client.js";
import { pause } from "../../api/retry.js";
import { t } from "../../lib/language.js";
import { holdPage } from "../../lib/reload.js";
import { effect, Table, untracked } from "../../lib/signal.js";
import { changeDraftFile, draftFiles } from "../../store/drafts.js";
import { read, write } from "../../store/keep.js";
import { changeEntryFile, outbox } from "../../store/outbox.js";
import { confirmed } from "../../store/session.js";
import { isOnlyInMemory, needsUpload } from "../../store/unsent-file.js";
import { kindOf } from "./describe.js";
import { dropBytes, dropOrphans, held, keepBytes, keptCopyOf } from "./kept-bytes.js";
import { thumbnailOf } from "./thumbnail.js";
import { UnreadableFile, upload, uploadThumbnail } from "./upload.js";
/** @import { UnsentFile } from "../../store/unsent-file.js" */

/** Without `isOwn`, this tab only watches. @typedef {{ stop: AbortController, share: number, isOwn?: boolean, preview?: HTMLCanvasElement }} Transfer */

const LEASE = "upload:";
const RENEW_MS = 1_000;
const TAKE_OVER_MS = 10_000;
/** The timers of a hidden tab may run only once a minute. */
const GIVE_UP_MS = 90_000;

/** By the key of the file. @type {Table<Transfer>} */
export const transfers = new Table();
/** The end of each running upload, by the key of its file. @type {Map<string, Promise<unknown>>} */
const endings = new Map();

/** @param {string} key @param {Partial<UnsentFile>} fields */
function record(key, fields) {
  changeDraftFile(key, fields);
  changeEntryFile(key, fields);
}

/** @param {string} key */
const renewLease = (key) => write(LEASE + key, { at: Date.now(), share: transfers.peek(key)?.share ?? 0 });

/** Takes the bytes of a new file. Store its record in the same task. @param {string} key @param {File} file */
export async function takeBytes(key, file) {
  renewLease(key);
  if (await keepBytes(key, file)) record(key, { isKept: true });
}

/**
 * Gives the bytes once no other tab uploads them.
 * @param {UnsentFile} file @param {AbortSignal} signal @param {(fields: Partial<Transfer>) => void} show
 */
async function waitForBytes({ key, formerId }, signal, show) {
  for (let isFirst = true;; isFirst = false) {
    const { at, share } = read(LEASE + key, { at: 0, share: 0 });
    const silenceMs = Math.abs(Date.now() - at);
    const bytes = held.get(key) ?? (silenceMs > TAKE_OVER_MS && await keptCopyOf(key));
    signal.throwIfAborted();
    if (bytes) return bytes;
    // Another tab's lease may come just after its record.
    if (silenceMs > GIVE_UP_MS && !isFirst) break;

    show({ share });
    await pause(RENEW_MS);
  }
  throw new Error(
    formerId
      ? t("The upload has expired. Attach the file again.")
      : t("The upload was interrupted. Attach the file again."),
  );
}

/**
 * A message lists its files in the order in which their uploads began. So each waits for the `previous` ones, which
 * also leaves the browser's connections to other requests.
 * @param {string} channel @param {UnsentFile} file @param {AbortController} stop @param {Promise<unknown>} previous
 * @returns {Promise<Partial<UnsentFile>>}
 */
async function transfer(channel, file, stop, previous) {
  const { signal } = stop;
  const show = (/** @type {Partial<Transfer>} */ fields) => {
    if (!signal.aborted) transfers.set(file.key, { stop, share: 0, ...transfers.peek(file.key), ...fields });
  };
  show({});
  const bytes = await waitForBytes(file, signal, show);
  signal.throwIfAborted();

  show({ isOwn: true, share: 0 });
  renewLease(file.key);
  const timer = setInterval(() => renewLease(file.key), RENEW_MS);
  signal.addEventListener("abort", () => clearInterval(timer));

  const thumbnail = await thumbnailOf(bytes);
  show({ preview: thumbnail?.preview });
  await Promise.all([previous, confirmed]);
  signal.throwIfAborted();

  const key = file.formerId ? `${file.formerId}-${file.key}` : file.key;
  const watch = { key, signal, onProgress: (/** @type {number} */ share) => show({ share }) };
  const stored = await upload(channel, bytes, watch).catch(async (error) => {
    // The user may have moved or changed the original since.
    const copy = error instanceof UnreadableFile && await keptCopyOf(file.key);
    if (!copy) throw error;
    return upload(channel, copy, watch);
  });

  const isImage = kindOf(stored) === "image";
  if (isImage && thumbnail?.blob) await uploadThumbnail(stored.id, thumbnail.blob);
  return { id: stored.id, isImage, at: Date.now() };
}

/** @param {string} key */
function end(key) {
  transfers.peek(key)?.stop.abort();
  transfers.delete(key);
  endings.delete(key);
  write(LEASE + key, undefined);
}

/** @param {string} channel @param {UnsentFile} file @param {Promise<unknown>} previous */
async function begin(channel, file, previous) {
  const stop = new AbortController();
  const result = transfer(channel, file, stop, previous).catch((error) => ({ reason: reasonOf(error) }));
  endings.set(file.key, result);

  const fields = await result;
  if (stop.signal.aborted) return;
  record(file.key, fields);
  end(file.key);
}

/**
 * The messages of a conversation share a queue. Each draft has its own, so that it holds up nothing that was sent.
 * @returns {{ channel: string, queue: string, file: UnsentFile, isPaused?: boolean }[]}
 */
const unsentFiles = () => [
  ...outbox.value.flatMap(({ channel, state, attached = [] }) =>
    attached.map((file) => ({ channel, queue: channel, file, isPaused: state !== "uploading" }))
  ),
  ...draftFiles(),
];

/** The keys of the last `unsentFiles`. @type {string[]} */
let known = [];

/** @param {ReturnType<typeof unsentFiles>} all */
function follow(all) {
  const due = all.filter(({ file, isPaused }) => needsUpload(file) && !isPaused);
  for (const key of transfers.keys()) {
    if (!due.some(({ file }) => file.key === key)) end(key);
  }
  for (const [place, { channel, queue, file }] of due.entries()) {
    if (transfers.peek(file.key)) continue;

    const ahead = due.slice(0, place).filter((other) => other.queue === queue);
    begin(channel, file, Promise.all(ahead.map((other) => endings.get(other.file.key))));
  }

  const keys = all.map(({ file }) => file.key);
  for (const key of known) {
    if (!keys.includes(key)) dropBytes(key);
  }
  known = keys;
}

/** @type {(() => void) | null} */
let releasePage = null;

/** Guards the tab while it alone has a message or a file. @param {boolean} isNeeded */
function guardTab(isNeeded) {
  if (isNeeded) {
    releasePage ??= holdPage();
  } else if (releasePage) {
    releasePage();
    releasePage = null;
  }
}

effect(() => {
  const all = unsentFiles();
  const hasOnlyCopy = all.some(({ file }) => isOnlyInMemory(file) && held.has(file.key));
  untracked(() => {
    guardTab(hasOnlyCopy || outbox.peek().some(({ isUnsaved }) => isUnsaved));
    follow(all);
  });
});

// The next page need not wait for the end of these leases.
addEventListener("pagehide", () => {
  for (const key of transfers.keys()) {
    if (transfers.peek(key)?.isOwn) write(LEASE + key, undefined);
  }
});

confirmed.then(dropOrphans);
