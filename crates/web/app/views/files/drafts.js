// The files of a draft. Each is uploaded at once, also while its conversation is closed, and goes with the next message.

import { newKey } from "../../api/retry.js";
import { isTouch } from "../../lib/device.js";
import { plural, t } from "../../lib/language.js";
import { draft, setDraft, storeDraft } from "../../store/drafts.js";
import { send } from "../../store/outbox.js";
import { isExpired, namesOf, renewed } from "../../store/unsent-file.js";
import { escape } from "../../text/escape.js";
import { pastedFiles } from "./clipboard.js";
import { takeBytes } from "./transfers.js";
/** @import { Place } from "../../store/drafts.js" */
/** @import { UnsentFile } from "../../store/unsent-file.js" */

const FILES_MAX = 10;

/** @param {Place} place @returns {UnsentFile[]} */
export const filesOf = (place) => draft(place).files;

/** @param {File} file @param {UnsentFile[]} earlier */
function whyRefused(file, earlier) {
  if (earlier.filter(({ reason }) => !reason).length >= FILES_MAX) {
    return plural(FILES_MAX, "A message has at most {count} file.", "A message has at most {count} files.");
  }
  if (!file.size) return t("This file is empty.");
}

/** Takes the bytes of new files, and returns all records. @param {UnsentFile[]} earlier @param {Iterable<File>} files */
function withNew(earlier, files) {
  const all = [...earlier];
  for (const file of files) {
    const key = newKey();
    const reason = whyRefused(file, all);
    all.push({ key, name: file.name, size: file.size, at: Date.now(), reason });
    if (!reason) takeBytes(key, file);
  }
  return all;
}

/** @param {Place} place @param {Iterable<File>} files */
export const attach = (place, files) => setDraft(place, { files: withNew(filesOf(place), files) });

/** @param {Place} place @param {string} key */
export const detach = (place, key) => setDraft(place, { files: filesOf(place).filter((file) => file.key !== key) });

/** Uploads the expired files of a draft again. @param {Place} place */
export function renewFiles(place) {
  if (filesOf(place).some(isExpired)) storeDraft(place, { files: filesOf(place).map(renewed) });
}

/**
 * Sends files as a message of their own, and leaves the draft as it is.
 * @param {Place} place @param {File[]} files @param {{ broadcast?: boolean, onStored?: (text: string) => void }} options
 */
export function sendFiles(place, files, { broadcast, onStored } = {}) {
  const attached = withNew([], files);
  send({ ...place, text: escape(namesOf(attached)), attached, broadcast }, onStored);
}

/** The ids of the uploaded files, and the names for a message without a text. @param {Place} place */
export function filesToSend(place) {
  const all = filesOf(place);
  return { files: all.flatMap(({ id }) => id ?? []), names: namesOf(all) };
}

/** @param {Place} place @param {ClipboardEvent} event */
export function pasteFiles(place, event) {
  const files = pastedFiles(event.clipboardData);
  if (!files.length) return;
  event.preventDefault();
  attach(place, files);
}

/** Gives the focus to the composer's text, so that Enter sends. @param {Element | null} around */
export function focusText(around) {
  const field = around?.querySelector("[data-testid=composer]");
  if (field instanceof HTMLElement) field.focus({ preventScroll: true });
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
      if (!isTouch()) focusText(/** @type {Element} */ (event.currentTarget));
    },
  };
}
