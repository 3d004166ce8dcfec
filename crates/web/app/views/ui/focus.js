// Gives a screen's first field the focus. Browsers heed `autofocus` only once for a page.

import { useEffect } from "../../lib/hooks.js";

/** @param {string} selector @param {boolean} [isWanted] */
export function useFocus(selector, isWanted = true) {
  useEffect(() => {
    /** @type {HTMLElement | null} */
    const field = document.querySelector(selector);
    if (isWanted) field?.focus();
  }, []);
}
