// The bytes of unsent files: in this tab's memory, and in IndexedDB for the next visit and for other tabs.
//
// Local storage has a mark for each file in IndexedDB, so a tab without unsent files never opens the database.
//
// A file of up to 256 MiB is copied into IndexedDB when it is attached, and is removed with its last record or at
// sign-out. If the browser refuses it, the web app sends from memory, asks the user to keep the tab open, and holds
// back its own reloads.

import { readBytes, removeBytes, writeBytes } from "../../store/bytes.js";
import { names, read, write } from "../../store/keep.js";

const MARK = "bytes:";
/** Offline, the web app does not know the server's limit, and must not fill the disk with a film. */
const BYTES_MAX = 256 * 2 ** 20;
/** Until then, a draft that waits for a sign-in in another tab may name the file. */
const ORPHAN_AFTER_MS = 24 * 3_600_000;

/** The files that were attached in this tab. @type {Map<string, File>} */
export const held = new Map();

/** Tells whether the bytes outlast the tab. @param {string} key @param {File} file */
export async function keepBytes(key, file) {
  held.set(key, file);
  return file.size <= BYTES_MAX && write(MARK + key, Date.now()) && await writeBytes(key, file);
}

/** @param {string} key */
export const keptCopyOf = async (key) => (read(MARK + key, 0) ? await readBytes(key) : undefined);

/** Whether a stored draft or entry of any user names the file. @param {string} key */
const isNamed = (key) =>
  names().some((name) => /^outbox$|^draft:.*:files$/.test(name) && JSON.stringify(read(name, [])).includes(key));

/** Another tab may just have moved the file, so the storage decides. @param {string} key */
export async function dropBytes(key) {
  if (isNamed(key)) return;
  held.delete(key);
  if (!read(MARK + key, 0)) return;

  await removeBytes(key);
  write(MARK + key, undefined);
}

/** Removes the bytes that a closed tab has left behind. */
export function dropOrphans() {
  for (const name of names()) {
    if (name.startsWith(MARK) && Date.now() - read(name, 0) > ORPHAN_AFTER_MS) dropBytes(name.slice(MARK.length));
  }
}
