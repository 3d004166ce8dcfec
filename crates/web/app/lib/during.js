// Ties a timer, a sound or an element to a condition on signals.

import { effect, untracked } from "./signal.js";

/**
 * Calls `begin` each time that the condition becomes true, and its result when the condition becomes false.
 * Returns the function that ends both.
 * @param {() => unknown} condition @param {() => (() => void) | void} begin
 */
export function during(condition, begin) {
  let holds = false;
  /** @type {(() => void) | void} */
  let end;
  const set = (/** @type {boolean} */ next) => {
    if (next === holds) return;
    holds = next;
    if (end) untracked(end);
    end = next ? untracked(begin) : undefined;
  };

  const stop = effect(() => set(Boolean(condition())));
  return () => {
    stop();
    set(false);
  };
}
