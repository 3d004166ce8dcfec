// Says a sentence to screen readers, and shows nothing.

import { h } from "../../lib/dom.js";

/** A sentence is removed again, or the web app would keep texts that are deleted. */
const KEPT_MS = 3_000;

/** The web app has one, and so has each dialog, because screen readers ignore all that lies behind a dialog. */
export const liveRegion = () => h("div", { class: "unseen announcer", "aria-live": "polite" });

/** @param {string} text */
export function announce(text) {
  const line = Object.assign(document.createElement("div"), { textContent: text });
  [...document.querySelectorAll(".announcer")].at(-1)?.append(line);
  setTimeout(() => line.remove(), KEPT_MS);
}

/** Repeats the text of a live region that an open dialog silences. @param {string} text */
export function announceInDialog(text) {
  if (document.querySelector("dialog[open]")) announce(text);
}
