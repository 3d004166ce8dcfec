// Esc in a conversation does one thing at a time. It closes the thread, or leaves the messages, or marks them as read.

import { isTouch } from "../../lib/device.js";
import { useEffect } from "../../lib/hooks.js";
import { focusComposer } from "../composer/composer.js";
import { focus } from "../ui/pointer.js";
import { openThread } from "./actions.js";
/** @import { Reader } from "./reader.js" */

/** @type {Reader | undefined} */
let open;

export const markOpenRead = () => open?.marker.markAllRead();

/** @param {KeyboardEvent} event @param {Reader} reader @param {string | null} thread */
function onEscape({ shiftKey, repeat }, reader, thread) {
  if (shiftKey) return markOpenRead();
  if (thread) return openThread(null);

  // A call's stage has no list. A held key has closed something already.
  const list = reader.anchor?.scroller;
  const isLeaving = !focus.isClicked && list?.contains(document.activeElement);
  if (list?.clientHeight && !repeat && !isLeaving) markOpenRead();
  focusComposer(reader.place);
}

/** @param {Reader} reader @param {string | null} thread */
export function useEscape(reader, thread) {
  useEffect(() => {
    const onKey = (/** @type {KeyboardEvent} */ event) => {
      if (event.key !== "Escape" || event.defaultPrevented || event.isComposing) return;
      if (!document.querySelector("dialog[open]")) onEscape(event, reader, thread);
    };
    open = reader;
    document.addEventListener("keydown", onKey);
    return () => {
      if (open === reader) open = undefined;
      document.removeEventListener("keydown", onKey);
    };
  }, [reader, thread]);

  // The focus was in the thread's pane, which has gone.
  useEffect(() => () => {
    const isLost = () => document.activeElement === document.body && !isTouch();
    if (thread) queueMicrotask(() => isLost() && focusComposer(reader.place));
  }, [thread]);
}
