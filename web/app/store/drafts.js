// Unsent text and files. Each conversation and each thread has its own draft, which the browser keeps.

import { Table } from "../lib/signal.js";
import { onOtherTab, read, write } from "./keep.js";
import { me } from "./session.js";

/** @typedef {{ channel: string, thread?: string | null }} Place */
/** `files` are records that JSON can hold. @typedef {{ text: string, files: any[] }} Draft */

const SAVE_AFTER_MS = 200;

/** @type {Table<Draft>} */
const drafts = new Table();
/** Another tab may have a newer draft, so only the changes of this tab are saved. @type {Set<string>} */
const unsaved = new Set();

/** @param {Place} place */
const nameOf = ({ channel, thread }) => ["draft", me(), channel, ...thread ? [thread] : []].join(":");

/** @param {string} name */
const load = (name) => drafts.set(name, { text: read(name, ""), files: read(`${name}:files`, []) });

/** @param {Place} place */
export function draft(place) {
  const name = nameOf(place);
  if (!drafts.peek(name)) load(name);
  return /** @type {Draft} */ (drafts.get(name));
}

/** @param {Place} place */
export const hasDraft = (place) => Boolean(draft(place).text.trim() || draft(place).files.length);

/** @param {Place} place @param {Partial<Draft>} fields */
export function setDraft(place, fields) {
  const name = nameOf(place);
  const next = { ...draft(place), ...fields };
  drafts.set(name, next);
  if (!unsaved.size) setTimeout(save, SAVE_AFTER_MS);
  unsaved.add(name);
  // A text that was just sent must not come back after a crash.
  if (!next.text) save();
}

function save() {
  for (const name of unsaved) {
    const { text, files } = /** @type {Draft} */ (drafts.peek(name));
    write(name, text || undefined);
    write(`${name}:files`, files.length ? files : undefined);
  }
  unsaved.clear();
}

addEventListener("pagehide", save);
onOtherTab((changed) => {
  const name = changed.replace(/:files$/, "");
  if (drafts.peek(name) && !unsaved.has(name)) load(name);
});
