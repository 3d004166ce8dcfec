// Tells a focus that the mouse has placed from one that the keyboard has placed. Only the second takes letters as commands.
//
// A focus that the web app places belongs to the last input: a click, or a key that types nothing.
// `:focus-visible` cannot tell that: browsers switch it on at the first key.

export class Focus {
  /** The last element with the focus, outside of dialogs. A dialog gives the focus back to it. @type {unknown} */
  #current = null;
  #isClicked = false;
  #followsClick = false;

  /** A press on the element with the focus, or in a dialog, moves no focus. It counts nevertheless. */
  press() {
    this.#followsClick = this.#isClicked = true;
  }

  key() {
    this.#followsClick = false;
  }

  /** The keyboard takes the focus over where it is. */
  select() {
    this.#followsClick = this.#isClicked = false;
  }

  /** @param {unknown} element */
  move(element) {
    if (element !== this.#current) this.#isClicked = this.#followsClick;
    this.#current = element;
  }

  get isClicked() {
    return this.#isClicked;
  }
}

export const focus = new Focus();

export function watchFocus() {
  const isInDialog = (/** @type {Event} */ { target }) => target instanceof Element && target.closest("dialog");
  // Browsers draw a ring around a focus that the web app places, also after a touch.
  const markTouch = (/** @type {any} */ { pointerType }) =>
    document.documentElement.toggleAttribute("data-touch", pointerType === "touch");
  for (const type of ["pointerdown", "keydown"]) addEventListener(type, markTouch, true);
  addEventListener("mousedown", () => focus.press(), true);
  addEventListener("focusin", (event) => isInDialog(event) || focus.move(event.target), true);
  addEventListener("keydown", (event) => isInDialog(event) || isTyping(event) || focus.key(), true);
}

/** Whether a key begins a text: a character, an accent, an input method, or a paste. @param {KeyboardEvent} event */
export function isTyping({ key = "", code, ctrlKey, metaKey, altKey, shiftKey }) {
  // Windows reports AltGr as Ctrl and Alt.
  if (metaKey || (ctrlKey && !altKey)) return key.toLowerCase() === "v" || (code === "KeyV" && !/[a-z]/i.test(key));
  // deno-lint-ignore texts/untranslated
  if (key === "Insert") return Boolean(shiftKey);
  return [...key].length === 1 || key === "Dead" || key === "Process";
}

/** Whether an element uses this key itself. @param {Element} element @param {string} key */
export const usesKey = (element, key) =>
  element.matches("textarea, [role=textbox], select, input:not([type=checkbox], [type=radio], [type=file])") ||
  (key === " " && element.matches("audio, video"));

/** A click on one of these belongs to it, and not to the message around it. */
// deno-lint-ignore texts/untranslated
export const CLICKABLE = "a, button, label, input, select, textarea, summary, form, audio, video, [role], .avatar";
