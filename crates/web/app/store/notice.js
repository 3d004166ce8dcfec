// Sentences for the user about work that had no form of its own. The shell shows them as toasts.

import { signal } from "../lib/signal.js";

export const notice = signal(/** @type {{ text: string } | null} */ (null));

/** @param {string} text */
export function notify(text) {
  notice.value = { text };
}
