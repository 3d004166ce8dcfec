// Passes the new messages of a burst on in batches, because the list is drawn and painted again for each batch.
// A message after a pause does not wait.

import { guarded } from "../lib/dom.js";
/** @import { Event } from "./types.js" */

const PAUSE_MS = 50;
/** A larger batch would block the page. */
export const BATCH_MAX = 10;

export class Pacer {
  /** @type {Event[]} */
  #waiting = [];
  #isPaused = false;
  #hear;

  /** @param {(event: Event) => void} hear */
  constructor(hear) {
    this.#hear = hear;
  }

  /** @param {Event} event */
  add(event) {
    this.#waiting.push(event);
    // The timers of a hidden tab can be a minute late, and its notifications would be, too.
    if (document.hidden || this.#waiting.length >= BATCH_MAX) this.flush();
    else if (!this.#isPaused) this.#flushAndPause();
  }

  flush() {
    for (const event of this.#waiting.splice(0)) guarded(() => this.#hear(event));
  }

  #flushAndPause() {
    this.#isPaused = this.#waiting.length > 0;
    if (this.#isPaused) setTimeout(() => this.#flushAndPause(), PAUSE_MS);
    this.flush();
  }
}
