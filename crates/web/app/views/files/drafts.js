// The files of a draft. Each is uploaded at once, also while its conversation is closed, and goes with the next message.

import { newKey, reasonOf } from "../../api/client.js";
import { plural, t } from "../../lib/language.js";
import { Table } from "../../lib/signal.js";
import { draft, setDraft } from "../../store/drafts.js";
import { kindOf } from "./describe.js";
import { thumbnailOf } from "./thumbnail.js";
import { upload, uploadThumbnail } from "./upload.js";
/** @import { Place } from "../../store/drafts.js" */

/**
 * A file, as the draft keeps it. It has an `id` once it is stored, or the `reason` why it is not.
 * @typedef {{ key: string, name: string, size: number, at: number, id?: string, isImage?: boolean, reason?: string }} Kept
 */
/** @typedef {{ stop: AbortController, share: number, preview?: HTMLCanvasElement }} Transfer */
/** @typedef {Kept & { transfer?: Transfer }} Row */

const FILES_MAX = 10;
// The cluster removes a file that no message has after 24 hours.
const AGE_MAX_MS = 23 * 3_600_000;

/** The uploads that this tab has under way. @type {Table<Transfer>} */
const transfers = new Table();

/** The last upload of each conversation. @type {Map<string, Promise<void>>} */
const queues = new Map();

/** The drafts of release 0.2.0 have no keys. @param {Place} place @returns {Kept[]} */
const kept = (place) => draft(place).files.map((file) => ({ key: `${file.at} ${file.id} ${file.name}`, ...file }));

/** @param {Place} place @returns {Row[]} */
export const rowsOf = (place) =>
  kept(place).map((file) => {
    const transfer = transfers.get(file.key);
    if (transfer || file.reason || (file.id && Date.now() - file.at < AGE_MAX_MS)) return { ...file, transfer };
    const reason = file.id
      ? t("The upload has expired. Attach the file again.")
      : t("The upload was interrupted. Attach the file again.");
    return { ...file, id: undefined, reason };
  });

/** @param {Place} place */
export function filesOf(place) {
  const { files } = draft(place);
  return { isEmpty: !files.length, isReady: files.every(({ id, at }) => id && Date.now() - at < AGE_MAX_MS) };
}

/**
 * A message lists its files in the order in which their uploads began. So each waits for the `previous` one, which
 * also leaves the browser's connections to other requests.
 * @param {Place} place @param {File} file @param {string} key @param {Promise<void> | undefined} previous
 */
async function transfer(place, file, key, previous) {
  const stop = new AbortController();
  /** @param {Partial<Transfer>} fields */
  const show = (fields) =>
    stop.signal.aborted || transfers.set(key, { stop, share: 0, ...transfers.peek(key), ...fields });
  /** @param {Partial<Kept>} fields */
  const end = (fields) => {
    transfers.delete(key);
    if (!kept(place).some((one) => one.key === key)) return;
    setDraft(place, { files: kept(place).map((one) => (one.key === key ? { ...one, ...fields } : one)) });
  };
  show({});
  try {
    const thumbnail = await thumbnailOf(file);
    show({ preview: thumbnail?.preview });
    await previous;
    const stored = await upload(place.channel, file, { signal: stop.signal, onProgress: (share) => show({ share }) });
    const isImage = kindOf(stored) === "image";
    if (isImage && thumbnail?.blob) await uploadThumbnail(stored.id, thumbnail.blob);
    end({ id: stored.id, isImage });
  } catch (error) {
    end({ reason: reasonOf(error) });
  }
}

/** @param {Place} place @param {Iterable<File>} files */
export function attach(place, files) {
  for (const file of files) {
    const isFull = rowsOf(place).filter(({ reason }) => !reason).length >= FILES_MAX;
    const reason = isFull
      ? plural(FILES_MAX, "A message has at most {count} file.", "A message has at most {count} files.")
      : file.size
      ? undefined
      : t("This file is empty.");
    const key = newKey();
    setDraft(place, { files: [...kept(place), { key, name: file.name, size: file.size, at: Date.now(), reason }] });
    if (!reason) queues.set(place.channel, transfer(place, file, key, queues.get(place.channel)));
  }
}

/** @param {Place} place @param {string} key */
export function detach(place, key) {
  transfers.peek(key)?.stop.abort();
  transfers.delete(key);
  setDraft(place, { files: kept(place).filter((one) => one.key !== key) });
}

/** The files and their ids for the next message, and the names for one without a text. @param {Place} place */
export function filesToSend(place) {
  const all = kept(place);
  return { attached: all, files: all.flatMap(({ id }) => id ?? []), names: all.map(({ name }) => name).join(", ") };
}

/** Office programs copy a picture of the text along with the text. @param {Place} place @param {ClipboardEvent} event */
export function pasteFiles(place, event) {
  const given = event.clipboardData;
  if (!given?.files.length || given.types.includes("text/plain")) return;
  event.preventDefault();
  attach(place, given.files);
}

/** The listeners for an element that takes dropped files. @param {Place} place */
export function dropZone(place) {
  /** @param {DragEvent} event @param {boolean} isOver */
  const mark = (event, isOver) => /** @type {Element} */ (event.currentTarget).toggleAttribute("data-dropping", isOver);
  return {
    /** @param {DragEvent} event */
    ondragover(event) {
      // deno-lint-ignore texts/untranslated
      if (mark(event, event.dataTransfer?.types.includes("Files") ?? false)) event.preventDefault();
    },
    ondragleave: (/** @type {DragEvent} */ event) => mark(event, false),
    /** @param {DragEvent} event */
    ondrop(event) {
      mark(event, false);
      if (!event.dataTransfer?.files.length) return;
      event.preventDefault();
      attach(place, event.dataTransfer.files);
    },
  };
}
