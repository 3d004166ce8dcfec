// Guards a button against a click that was meant for another window.
//
// A site can ask for a double click, and close its window after the first half. The second half then hits this page.

import { useEffect, useRef, useState } from "../../lib/hooks.js";

/** Longer than the pause within a double click. */
const ARMED_AFTER_MS = 600;
/** A click follows its release within this time. */
const RELEASED_AFTER_MS = 100;

/** `isArmed`: the page has been in front for a moment. `isMeant()`: it was so when the last press began, too. */
export function useAttention() {
  const [isArmed, setArmed] = useState(false);
  const state = useRef({ isArmed: false, isEarly: false }).current;
  useEffect(() => {
    let timer = 0;
    let releasing = 0;
    const arm = (/** @type {boolean} */ is) => setArmed(state.isArmed = is);
    const restart = () => {
      clearTimeout(timer);
      arm(false);
      if (document.hasFocus() && !document.hidden) timer = setTimeout(() => arm(true), ARMED_AFTER_MS);
    };
    const ended = new AbortController();
    const { signal } = ended;
    for (const type of ["focus", "blur", "visibilitychange"]) addEventListener(type, restart, { signal });
    // A key that repeats was pressed earlier, perhaps in the other window.
    const press = (/** @type {any} */ event) => {
      clearTimeout(releasing);
      state.isEarly = !state.isArmed || Boolean(event.repeat);
    };
    // A screen reader clicks without a press, so an early one must not count for ever.
    const release = () => {
      clearTimeout(releasing);
      releasing = setTimeout(() => state.isEarly = false, RELEASED_AFTER_MS);
    };
    for (const type of ["pointerup", "pointercancel", "keyup"]) {
      addEventListener(type, release, { signal, capture: true });
    }
    for (const type of ["pointerdown", "keydown"]) addEventListener(type, press, { signal, capture: true });
    restart();
    return () => {
      clearTimeout(timer);
      ended.abort();
    };
  }, []);
  return { isArmed, isMeant: () => state.isArmed && !state.isEarly };
}
