// Decides whether the user's eyes can be on a list. Only then do its messages count as seen.

import { idleMs } from "../../store/signals.js";

/** A window keeps the focus when its user walks away. */
const ATTENTION_MS = 60_000;

export const isInFront = () => document.hasFocus() && document.visibilityState === "visible";

/** A dialog, a menu or a picture may cover the list. */
export const isWatching = () => isInFront() && idleMs() < ATTENTION_MS && !document.querySelector("dialog[open]");
