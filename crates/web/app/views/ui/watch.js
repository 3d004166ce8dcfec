// Reads a list again when it may have changed.

import { useEffect, useRef } from "../../lib/hooks.js";
import { resets } from "../../store/connection.js";
import { onEvent } from "../../store/events.js";
/** @import { Event } from "../../api/types.js" */

/** An import causes thousands of events a second. */
const PAUSE_MS = 300;
const POLL_MS = 5_000;

/**
 * Some changes have no event for this tab. `onFocus` also reads when the user comes back. `polls` is only for admins' screens.
 * @param {(event: Event) => unknown} matters @param {() => unknown} reload
 */
export function useWatch(matters, reload, { onFocus = false, polls = false } = {}) {
  const newest = useRef({ matters, reload });
  newest.current = { matters, reload };
  useEffect(() => {
    let timer = 0;
    const soon = () => {
      timer ||= setTimeout(() => {
        timer = 0;
        newest.current.reload();
      }, PAUSE_MS);
    };
    const ends = [onEvent((event) => newest.current.matters(event) && soon()), resets.subscribe(soon)];
    const poll = polls ? setInterval(() => document.hidden || soon(), POLL_MS) : 0;
    if (onFocus) addEventListener("focus", soon);
    return () => {
      removeEventListener("focus", soon);
      clearInterval(poll);
      clearTimeout(timer);
      ends.forEach((end) => end());
    };
  }, []);
}
