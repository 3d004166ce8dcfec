// Sends what is typed after a click to the composer, wherever the click has left the focus.

import { focus, isTyping, usesKey } from "../ui/pointer.js";

const PANES = ".conversation, .thread";
const FIELDS = "[data-testid=editor], [data-testid=composer]";

/** The editor of the clicked message, else the composer of its pane, else of the last pane. @param {Element | null} clicked */
function fieldFor(clicked) {
  const shown = [...document.querySelectorAll(PANES)].filter((pane) => pane.getClientRects().length);
  const pane = shown.find((one) => one.contains(clicked)) ?? shown.at(-1);
  const field = clicked?.closest("article")?.querySelector(FIELDS) ?? pane?.querySelector("[data-testid=composer]");
  return /** @type {HTMLElement | null | undefined} */ (field);
}

/** Returns the function that ends it. */
export function redirectTyping() {
  /** A click on a blank area gives the focus to no element, but it chooses a pane. @type {Element | null} */
  let pressed = null;
  const ended = new AbortController();
  const options = { capture: true, signal: ended.signal };
  document.addEventListener("mousedown", ({ target }) => pressed = /** @type {Element} */ (target), options);
  document.addEventListener("keydown", (event) => {
    const target = /** @type {Element} */ (event.target);
    const isNowhere = target === document.body;
    if (!(isNowhere || focus.isClicked) || usesKey(target, event.key) || document.querySelector("dialog[open]")) return;
    // Enter would press the clicked button again.
    const isEnter = event.key === "Enter";
    const field = (isEnter || isTyping(event)) && fieldFor(isNowhere ? pressed : target);
    if (!field) return;
    // The browser types the character into the element that has the focus after this event.
    field.focus({ preventScroll: true });
    // With the focus in the field, the list would take the key for a command.
    event.stopPropagation();
    if (isEnter) event.preventDefault();
  }, options);
  return () => ended.abort();
}
