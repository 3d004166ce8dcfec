// Saves a setting when it is changed. A dangerous change asks first, and Cancel brings the stored value back.
// Saves run in one queue, so each builds on the one before. "Saved" shows only after the response.
// A failure reverts a choice, keeps typed text, and says why: beside the control, or in a toast if that is gone.

import { ApiError, reasonOf } from "../../api/client.js";
import { t } from "../../lib/language.js";
import { holdPage } from "../../lib/reload.js";
import { signal } from "../../lib/signal.js";
/** @import { confirmed } from "./dialog.js" */
/** @import { toast } from "./toast.js" */

/** @typedef {"idle" | "typing" | "saving" | "saved" | "failed"} State */
/** @typedef {Parameters<typeof confirmed>[0]} Question */
/**
 * @typedef {object} Rule
 * @property {string} label
 * @property {any} value the stored one
 * @property {(next: any) => unknown} save fails like the `send` of a form. When it ends, `value` must be the new one
 * @property {(next: any) => Question | false | "" | null | undefined} [ask]
 * @property {boolean} [isLocal] this browser stores it, so it waits for no other save
 */

/** A `save` returns this if the person has left its dialog. The dialog for the password gives the same code. */
export const CANCELLED = { status: 400, body: { code: "cancelled" } };

/** @type {Promise<unknown>} */
let queue = Promise.resolve();

/** Runs a save after all earlier ones. @param {() => unknown} work */
export function serialized(work) {
  const done = queue.then(work).finally(holdPage());
  queue = done.catch(() => {});
  return done;
}

/**
 * Reads the stored value after a write, which may have taken effect without a response. A failure does not wait for the read.
 * @template T
 * @param {Promise<T>} write @param {() => unknown} reload
 */
export async function thenReload(write, reload) {
  const response = await write.catch((error) => {
    reload();
    throw error;
  });
  await reload();
  return response;
}

/** The state of one control. */
export class Saver {
  /** `guess` stands in the place of the stored value. */
  #now = signal(/** @type {{ state: State, guess?: any, error?: string }} */ ({ state: "idle" }));
  /** Counts the person's changes. Only the newest may change the control. */
  #changes = 0;
  #running = 0;
  #isGone = false;
  /** The browser's objection to the typed text. */
  #fault = "";
  #release = () => {};

  /** @param {Rule} rule @param {{ confirmed: typeof confirmed, toast: typeof toast }} ui */
  constructor(rule, ui) {
    this.rule = rule;
    this.ui = ui;
  }

  get shown() {
    return this.#now.value.guess ?? this.rule.value;
  }

  get state() {
    return this.#now.value.state;
  }

  get error() {
    return this.#now.value.error ?? "";
  }

  /** @param {unknown} next */
  choose(next) {
    return this.#save(next, undefined);
  }

  /** @param {string} text */
  type(text, fault = "") {
    if (this.state !== "typing") this.#release = holdPage();
    this.#changes += 1;
    this.#fault = fault;
    this.#now.value = { state: "typing", guess: text };
  }

  /** Saves the typed text. With `retries`, also one that has failed. */
  async commit({ retries = false } = {}) {
    const { state, guess } = this.#now.peek();
    if (state !== "typing" && !(retries && state === "failed")) return;

    this.#release();
    if (this.#fault) this.#fail(this.#changes, this.#fault, guess);
    else if (guess === String(this.rule.value) && !this.#running) this.#now.value = { state: "idle" };
    else await this.#save(guess, guess);
  }

  /** The control has left the screen. */
  leave() {
    const { error, guess } = this.#now.peek();
    this.#isGone = true;
    // The click that leaves also saves the text, so the person may not have seen its failure.
    if (error && guess !== undefined) this.#fail(this.#changes, error, guess);
    return this.commit();
  }

  /** @param {unknown} next @param {string | undefined} typed */
  async #save(next, typed) {
    const change = ++this.#changes;
    const question = this.rule.ask?.(next);
    if (question) {
      this.#show(change, "idle", next);
      if (!await this.ui.confirmed({ isCautious: true, ...question })) return this.#show(change, "idle");
    }

    this.#show(change, "saving", next);
    this.#running += 1;
    try {
      const save = () => this.rule.save(next);
      const response = /** @type {any} */ (await (this.rule.isLocal ? save() : serialized(save)));
      if (response === null || response?.status >= 300) throw new ApiError(response);

      this.#show(change, "saved");
      if (this.#isGone) this.ui.toast(t("Saved: {name}", { name: this.rule.label }));
    } catch (error) {
      if (error instanceof ApiError && error.code === CANCELLED.body.code) this.#show(change, "idle");
      else this.#fail(change, reasonOf(error), typed);
    }
    this.#running -= 1;
  }

  /** @param {number} change @param {State} state @param {unknown} [guess] @param {string} [error] */
  #show(change, state, guess, error) {
    if (change === this.#changes) this.#now.value = { state, guess, error };
  }

  /** @param {number} change @param {string} reason @param {string | undefined} typed */
  #fail(change, reason, typed) {
    this.#show(change, "failed", typed, reason);
    if (this.#isGone || change !== this.#changes) {
      this.ui.toast(t("Not saved: {name}. {reason}", { name: this.rule.label, reason }), { bad: true });
    }
  }
}
