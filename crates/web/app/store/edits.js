// The messages whose edit was begun, and neither saved nor cancelled. The browser keeps the typed texts.

import { kept, read, write } from "./keep.js";
import { me, parkWithoutSession } from "./session.js";

/** `known` is the last edit that the text has seen. The server refuses to replace a later one. Old edits name no channel. */
/** @typedef {{ text: string, known: string | null, channel?: string, savedAt?: number }} Edit */

/** @param {string} id */
const nameOf = (id) => `edit:${me()}:${id}`;

const begun = kept("edits", /** @type {string[]} */ ([]));
parkWithoutSession("edit");

/** The text may have ended with another tab. @param {string} id */
export const hasUnsavedEdit = (id) => begun.value.includes(nameOf(id)) && Boolean(unsavedEdit(id));

/** @param {string} id */
export const unsavedEdit = (id) => read(nameOf(id), /** @type {Edit | null} */ (null));

/** @param {string} id @param {Edit | undefined} edit */
export function keepEdit(id, edit) {
  const name = nameOf(id);
  write(name, edit);
  if (begun.value.includes(name) === Boolean(edit)) return;
  begun.value = edit ? [...begun.value, name] : begun.value.filter((other) => other !== name);
}

/** The user's edits, each with the id of its message. */
export const unsavedEdits = () =>
  begun.value.filter((name) => name.startsWith(nameOf(""))).flatMap((name) => {
    const id = name.slice(nameOf("").length);
    const edit = unsavedEdit(id);
    return edit?.channel ? { ...edit, id, channel: edit.channel } : [];
  });
