// The settings that belong to this browser.

import { effect } from "../lib/signal.js";
import { hourCycle } from "../lib/time.js";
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
/** Whether the sidebar hides the conversations without unread messages. */
export const showsOnlyUnread = kept("only-unread", false);
/** Whether the notifications of an open web app have the system's sound. */
export const playsSound = kept("sound", true);
export const clock = kept("clock", /** @type {"auto" | "h12" | "h23"} */ ("auto"));
effect(() => void (hourCycle.value = clock.value === "h12" || clock.value === "h23" ? clock.value : undefined));
