// The words and the times that several views of a call share.

import { useEffect, useState } from "../../lib/hooks.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";

/** The text that the server gives a call's message. An edit makes it a title. */
export const PLAIN_TEXT = "Started a call";

/** @param {string} handle */
export const firstName = (handle) => nameOf(handle).split(" ")[0];

/** @param {string} key */
export const callTitle = (key) => `Call ${isDirect(key) ? "with" : "in"} ${labelOf(key)}`;

/** "18 min", or "1 h 5 min". @param {number} ms */
export function showLength(ms) {
  const minutes = Math.max(1, Math.round(ms / 60_000));
  const parts = [minutes >= 60 && `${Math.floor(minutes / 60)} h`, minutes % 60 > 0 && `${minutes % 60} min`];
  return parts.filter(Boolean).join(" ");
}

/** The length of a running call. @param {number} since */
export function useLength(since) {
  const [, redraw] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => redraw(Date.now()), 20_000);
    return () => clearInterval(timer);
  }, []);
  return showLength(Date.now() - since);
}
