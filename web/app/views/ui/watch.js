// Reads a list again when an event may have changed it.

import { useEffect, useRef } from "../../lib/hooks.js";
import { resets } from "../../store/connection.js";
import { onEvent } from "../../store/events.js";
/** @import { Event } from "../../api/types.js" */

/** An import causes thousands of events a second. */
const PAUSE_MS = 300;

/** @param {(event: Event) => unknown} matters @param {() => unknown} reload */
export function useWatch(matters, reload) {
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
    return () => {
      clearTimeout(timer);
      ends.forEach((end) => end());
    };
  }, []);
}
