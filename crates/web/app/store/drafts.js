// Unsent text and files. Each conversation and each thread has its own draft, which the browser keeps.

import { signal, Table } from "../lib/signal.js";
import { moveToTab, names, onOtherTab, read, takeFromTab, write } from "./keep.js";
import { me, session } from "./session.js";

/** @typedef {{ channel: string, thread?: string | null }} Place */
/** `files` are records that JSON can hold. @typedef {{ text: string, files: any[] }} Draft */

const SAVE_AFTER_MS = 200;

/** @type {Table<Draft>} */
const drafts = new Table();
/** The names of the threads' drafts that are not empty. */
const replies = signal(/** @type {ReadonlySet<string>} */ (new Set()));
/** Another tab may have a newer draft, so only the changes of this tab are saved. @type {Set<string>} */
const unsaved = new Set();

/** @param {Place} place */
const nameOf = ({ channel, thread }) => ["draft", me(), channel, ...thread ? [thread] : []].join(":");

/** @param {Draft} draft */
const isFilled = ({ text, files }) => Boolean(text.trim() || files.length);

/** @param {string} name @param {Draft} draft */
function put(name, draft) {
  drafts.set(name, draft);
  const isReply = /:\d+\.\d+$/.test(name) && isFilled(draft);
  if (isReply === replies.peek().has(name)) return;
  replies.value = new Set(isReply ? [...replies.peek(), name] : [...replies.peek()].filter((other) => other !== name));
}

/** @param {string} name */
const load = (name) => put(name, { text: read(name, ""), files: read(`${name}:files`, []) });

/** @param {Place} place */
export function draft(place) {
  const name = nameOf(place);
  if (!drafts.peek(name)) load(name);
  return /** @type {Draft} */ (drafts.get(name));
}

/** @param {Place} place */
export const hasDraft = (place) => isFilled(draft(place));

/** For a message's row. It loads nothing for the many messages without a draft. @param {Place} place */
export const hasDraftReply = (place) => replies.value.has(nameOf(place));

/** @param {Place} place @param {Partial<Draft>} fields */
export function setDraft(place, fields) {
  const name = nameOf(place);
  const next = { ...draft(place), ...fields };
  put(name, next);
  if (!unsaved.size) setTimeout(save, SAVE_AFTER_MS);
  unsaved.add(name);
  // A text that was just sent must not come back after a crash.
  if (!next.text) save();
}

/** The conversations in which the user has a draft, also in a thread. */
export const draftedChannels = () => ownPlaces().map(({ channel }) => channel);

/** Removes the drafts of a conversation and of its threads. @param {string} key */
export function dropDrafts(key) {
  for (const place of ownPlaces()) if (place.channel === key) setDraft(place, { text: "", files: [] });
}

/** @returns {Place[]} */
const ownPlaces = () =>
  drafts.keys().flatMap((name) => {
    const own = nameOf({ channel: "" });
    const [channel, thread] = name.slice(own.length).split(":");
    return name.startsWith(own) && isFilled(/** @type {Draft} */ (drafts.peek(name))) ? { channel, thread } : [];
  });

function save() {
  for (const name of unsaved) {
    const { text, files } = /** @type {Draft} */ (drafts.peek(name));
    write(name, text || undefined);
    write(`${name}:files`, files.length ? files : undefined);
  }
  unsaved.clear();
}

addEventListener("pagehide", save);

/** @param {string} stored the name of a value in the browser's storage */
function loadIfDraft(stored) {
  const name = stored.replace(/:files$/, "");
  if (name.startsWith("draft:") && !unsaved.has(name)) load(name);
}

names().forEach(loadIfDraft);
onOtherTab(loadIfDraft);

// The server does not say whether a session has expired or its account was removed. So drafts wait in this tab for the
// next sign-in, and end with the tab.
session.subscribe(() => {
  if (me()) takeFromTab(nameOf({ channel: "" })).forEach(loadIfDraft);
  else if (session.peek()?.cluster === "closed") moveToTab("draft:");
});
