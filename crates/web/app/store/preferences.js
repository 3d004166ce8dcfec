// The settings that belong to this browser.

import { kept } from "./keep.js";

export const theme = kept("theme", /** @type {"auto" | "light" | "dark"} */ ("auto"));
/** Whether Enter sends a message, or adds a line. */
export const enterKey = kept("enter", /** @type {"sends" | "adds"} */ ("sends"));
/** Whether the composer shows markup as it is typed, and no formats. */
export const plainField = kept("plain-field", false);
/** The user's wish. The browser's permission is needed, too. */
export const wantsNotifications = kept("notices", false);
/** The folded sections of the sidebar. */
export const folded = kept("folded", /** @type {string[]} */ ([]));
