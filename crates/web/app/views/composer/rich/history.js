// Undo and redo. Documents never change and share their blocks, so a step is simply the state before it.

/** @import { State } from "../../../vendor/prosemirror/prosemirror.js" */

const STEPS_MAX = 200;
/** Keys that follow each other more quickly are one step. */
const PAUSE_MS = 700;

export class History {
  /** @type {State[]} */
  #past = [];
  /** @type {State[]} */
  #future = [];
  #typedAt = -Infinity;

  /** @param {State} before @param {boolean} isTyped */
  note(before, isTyped) {
    if (!isTyped || performance.now() - this.#typedAt > PAUSE_MS) this.#past.push(before);
    if (this.#past.length > STEPS_MAX) this.#past.shift();
    this.#future = [];
    this.#typedAt = isTyped ? performance.now() : -Infinity;
  }

  /** The next key begins a new step. */
  interrupt() {
    this.#typedAt = -Infinity;
  }

  /** The state to go to, if there is one. @param {State} current @param {boolean} isBack */
  travel(current, isBack) {
    const [source, target] = isBack ? [this.#past, this.#future] : [this.#future, this.#past];
    if (source.length) target.push(current);
    this.interrupt();
    return source.pop();
  }
}
