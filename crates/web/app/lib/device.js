// The kind of device, and its clipboard.

import { t } from "./language.js";

export const IS_MAC = /Mac|iPhone|iPad/.test(navigator.userAgent);
/** The name of the key that shortcuts begin with. */
export const COMMAND = IS_MAC ? "⌘" : t("Ctrl|key");

/** The style sheets have the same limit. */
export const narrowScreen = () => matchMedia("(max-width: 720px)");
export const isPhone = () => narrowScreen().matches;
/** Each row of a list asks, so the query is parsed once. @type {MediaQueryList | undefined} */
let coarsePointer;
export const isTouch = () => (coarsePointer ??= matchMedia("(pointer: coarse)")).matches;
export const prefersReducedMotion = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

/** Copies without `navigator.clipboard`, and tells whether the browser has allowed it. @param {string} text */
export function copyByCommand(text) {
  const fill = (/** @type {ClipboardEvent} */ event) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", fill);
  const isCopied = document.execCommand("copy");
  document.removeEventListener("copy", fill);
  return isCopied;
}
