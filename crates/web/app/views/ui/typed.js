// Typed text survives each dialog: the dialog keeps it under a key, or asks before it discards it.
//
// Kept texts stay in this tab's memory. Never keep a secret. Searches, passwords and codes go without a question.

import { holdReload } from "../../lib/reload.js";
import { effect, Table } from "../../lib/signal.js";

// deno-lint-ignore texts/untranslated
const FIELDS = "textarea, [role=textbox], form input";
const EXEMPT = [
  "[data-kept], [data-setting] *, [role=combobox]",
  "[type=search], [type=checkbox], [type=radio], [type=file], [type=range]",
  "[type=password], [autocomplete$=password], [autocomplete=one-time-code]",
].join();

/** @type {Table<string>} */
const texts = new Table();

/** A reload would lose the kept texts. @type {(() => void) | null} */
let releaseReload = null;
effect(() => {
  releaseReload?.();
  releaseReload = texts.keys().length ? holdReload() : null;
});

/**
 * A text that is still there when its dialog opens again. Give its field `data-kept`, and call `forget` after success.
 * @param {string} key names the dialog and its subject @param {string} first
 * @returns {[text: string, set: (text: string) => void, forget: () => void]}
 */
export function useTyped(key, first = "") {
  const forget = () => texts.delete(key);
  return [texts.get(key) ?? first, (text) => (text === first ? forget() : texts.set(key, text)), forget];
}

/** The value of each field before the user first touched it. @type {WeakMap<Element, string>} */
const untouched = new WeakMap();

/** @param {Event} event */
function noteValue({ target }) {
  const field = /** @type {HTMLInputElement | null} */ (target instanceof Element ? target.closest(FIELDS) : null);
  if (field && !field.matches(EXEMPT) && !untouched.has(field)) untouched.set(field, field.value);
}

/** The formatted field handles some keys, pastes and drops itself, without an event of input. @param {Element} dialog */
export function watchTyping(dialog) {
  for (const type of ["beforeinput", "keydown", "paste", "drop"]) dialog.addEventListener(type, noteValue, true);
}

/** A form that stays open has its saved text as the default. @param {HTMLInputElement} field */
const isChanged = (field) =>
  untouched.has(field) && ![untouched.get(field), field.defaultValue, ""].includes(field.value);

/** Whether closing a watched dialog would lose typed text. @param {Element} dialog */
export const hasUnkeptText = (dialog) =>
  [...dialog.querySelectorAll(FIELDS)].some((field) => isChanged(/** @type {HTMLInputElement} */ (field)));
