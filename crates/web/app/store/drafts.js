// Unsent text and files. Each conversation and each thread has its own draft, which the browser keeps.
// `shared-drafts.js` brings the texts to the user's other devices.

import { signal, Table } from "../lib/signal.js";
import { keepEdit, unsavedEdits } from "./edits.js";
import { names, onOtherTab, read, write } from "./keep.js";
import { dropPolls } from "./poll-drafts.js";
import { me, parkWithoutSession } from "./session.js";
import { withChange } from "./unsent-file.js";
/** @import { UnsentFile } from "./unsent-file.js" */

/** @typedef {{ channel: string, thread?: string | null }} Place */
/** What the cluster had at last, and the later saves without a response. @typedef {{ text: string, revision: unknown, unanswered: string[] }} Base */
/**
 * `files` are of the type `UnsentFile`. `broadcast` also shows a reply in the channel. Both stay on this device.
 * @typedef {{ text: string, files: any[], savedAt: number, broadcast?: boolean, base?: Base }} Draft
 */

const SAVE_AFTER_MS = 200;

/** @type {Table<Draft>} */
const drafts = new Table();
/** The names of the drafts that are not empty. */
const filled = signal(/** @type {ReadonlySet<string>} */ (new Set()));
/** Counts the changes of files, so that their readers do not run for each key. */
const fileChanges = signal(0);
/** Another tab may have a newer draft, so only the changes of this tab are saved. @type {Set<string>} */
const unsaved = new Set();
/** Where the user has last changed a text in this tab. */
export const lastTyped = signal(/** @type {Place} */ ({ channel: "" }));

/** @param {Place} place */
const nameOf = ({ channel, thread }) => ["draft", me(), channel, ...thread ? [thread] : []].join(":");

/** @param {Draft} draft */
const isFilled = ({ text, files }) => Boolean(text.trim() || files.length);

/** @param {string} name @param {Draft} draft */
function put(name, draft) {
  const { files = [] } = drafts.peek(name) ?? {};
  drafts.set(name, draft);
  if (files !== draft.files && (files.length || draft.files.length)) fileChanges.value = fileChanges.peek() + 1;
  if (isFilled(draft) === filled.peek().has(name)) return;
  const others = [...filled.peek()].filter((other) => other !== name);
  filled.value = new Set(isFilled(draft) ? [...others, name] : others);
}

/** The files of release 0.2.0 have no keys. @param {UnsentFile} file */
const withKey = (file) => ({ ...file, key: file.key ?? `${file.at} ${file.id} ${file.name}` });

/** @param {string} name */
const load = (name) =>
  put(name, {
    text: read(name, ""),
    files: read(`${name}:files`, []).map(withKey),
    savedAt: 0,
    ...read(`${name}:state`, {}),
  });

/** @param {Place} place */
export function draft(place) {
  const name = nameOf(place);
  if (!drafts.peek(name)) load(name);
  return /** @type {Draft} */ (drafts.get(name));
}

/** For a message's row. It loads nothing for the many messages without a draft. @param {Place} place */
export const hasDraftReply = (place) => filled.value.has(nameOf(place));

/** Whether a conversation or one of its threads has a draft. @param {string} key */
export const hasDraftIn = (key) => ownPlaces().some(({ channel }) => channel === key);

/** The newest first. `savedAt` is in milliseconds. The text is empty if a draft has only files. */
export const allDrafts = () =>
  ownPlaces().map((place) => ({ ...place, ...draft(place) })).sort((a, b) => b.savedAt - a.savedAt);

/** @param {Place} place @param {Partial<Draft>} fields */
export function setDraft(place, fields) {
  const name = nameOf(place);
  const next = { ...draft(place), savedAt: Date.now(), ...fields };
  put(name, next);
  if (!unsaved.size) setTimeout(save, SAVE_AFTER_MS);
  unsaved.add(name);
  // A text that was just sent must not come back after a crash. Other tabs must know of a file at once.
  if (!next.text || fields.files) save();
  if ("text" in fields) lastTyped.value = { ...place };
}

/** A change that the user has not made here. Other tabs hear of it at once. @param {Place} place @param {Partial<Draft>} fields */
export function storeDraft(place, fields) {
  put(nameOf(place), { ...draft(place), ...fields });
  unsaved.add(nameOf(place));
  save();
}

/** The files of all drafts of the user. @returns {{ channel: string, queue: string, file: UnsentFile }[]} */
export function draftFiles() {
  if (!fileChanges.value) return [];
  return ownPlaces().flatMap((place) =>
    drafts.peek(nameOf(place))?.files.map((file) => ({ channel: place.channel, queue: nameOf(place), file })) ?? []
  );
}

/** @param {string} key @param {Partial<UnsentFile>} fields */
export function changeDraftFile(key, fields) {
  for (const place of ownPlaces()) {
    const files = withChange(draft(place).files, key, fields);
    if (files) storeDraft(place, { files });
  }
}

/** Adds a text below what the user has typed there. @param {Place} place @param {string} text */
export const appendToDraft = (place, text) =>
  setDraft(place, { text: [draft(place).text, text].filter(Boolean).join("\n") });

/** Removes a text that has gone out. The user may have typed on meanwhile. @param {Place} place @param {string} sent */
export function dropText(place, sent) {
  const { text } = draft(place);
  if (text.startsWith(sent)) setDraft(place, { text: text.slice(sent.length) });
}

/** The places that have a text, here or in the cluster. */
export const keptPlaces = () =>
  placesOf(drafts.keys().filter((name) => drafts.peek(name)?.text || drafts.peek(name)?.base));

/** The conversations in which the user has a draft or an unsaved edit, also in a thread. */
export const draftedChannels = () => [...ownPlaces(), ...unsavedEdits()].map(({ channel }) => channel);

/** Removes the drafts, unsaved edits and half-written polls of a conversation and of its threads. @param {string} key */
export function dropDrafts(key) {
  for (const place of ownPlaces()) if (place.channel === key) setDraft(place, { text: "", files: [] });
  for (const { id, channel } of unsavedEdits()) if (channel === key) keepEdit(id, undefined);
  dropPolls(key);
}

const ownPlaces = () => placesOf([...filled.value]);

/** Those of this user. @param {string[]} names @returns {Place[]} */
const placesOf = (names) =>
  names.flatMap((name) => {
    const own = nameOf({ channel: "" });
    const [channel, thread] = name.slice(own.length).split(":");
    return name.startsWith(own) ? { channel, thread } : [];
  });

function save() {
  for (const name of unsaved) {
    const { text, files, ...state } = /** @type {Draft} */ (drafts.peek(name));
    write(name, text || undefined);
    write(`${name}:files`, files.length ? files : undefined);
    write(`${name}:state`, text || files.length || state.base ? state : undefined);
  }
  unsaved.clear();
}

addEventListener("pagehide", save);

/** @param {string} stored the name of a value in the browser's storage */
function loadIfDraft(stored) {
  const name = stored.replace(/:(files|state)$/, "");
  if (name.startsWith("draft:") && !unsaved.has(name)) load(name);
}

names().forEach(loadIfDraft);
onOtherTab(loadIfDraft);
parkWithoutSession("draft", loadIfDraft);
