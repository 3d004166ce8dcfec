// Reactions, votes, deletions and creations that the server has not answered yet. The browser keeps them for the next visit.

import { insist, isPassing, newKey } from "../api/client.js";
import { read, write } from "./keep.js";
import { me } from "./session.js";

/** An older change could undo what the user has done on another device since. */
const AGE_MAX_MS = 20 * 3_600_000;

/** The last change of each message, and of each `name` in it. @template {{ id: string, name?: string, at: number }} T */
class Unanswered {
  #kind;

  /** @param {string} kind */
  constructor(kind) {
    this.#kind = kind;
  }

  /** @returns {T[]} */
  all() {
    return read(`${this.#kind}:${me()}`, []);
  }

  /** @param {T[]} all */
  #write(all) {
    return write(`${this.#kind}:${me()}`, all.length ? all : undefined);
  }

  /** Tells whether the browser has taken it. @param {T} change */
  add(change) {
    return this.#write([...this.all().filter(({ id, name }) => id !== change.id || name !== change.name), change]);
  }

  /** A later change stays. @param {T} change */
  remove(change) {
    this.#write(this.all().filter((other) => JSON.stringify(other) !== JSON.stringify(change)));
  }

  /** Removes the changes that are too old to be sent, and tells whether there were any. */
  expire() {
    const old = this.all().filter(({ at }) => Date.now() - at >= AGE_MAX_MS);
    for (const change of old) this.remove(change);
    return old.length > 0;
  }
}

/** @typedef {{ id: string, options: number[], at: number }} Vote */

/** @type {Unanswered<{ id: string, name: string, isOn: boolean, at: number }>} */
export const keptReactions = new Unanswered("reactions");
/** @type {Unanswered<Vote>} */
export const keptVotes = new Unanswered("votes");
/** @type {Unanswered<{ id: string, at: number }>} */
export const keptDeletions = new Unanswered("deletions");
/** @type {Unanswered<{ id: string, key: string, at: number }>} */
const keptCreations = new Unanswered("creations");

/** Stands for a request, so that the browser keeps none of its text. @param {string} text */
const digestOf = (text) => [...text].reduce((sum, sign) => Math.imul(sum, 31) + Number(sign.codePointAt(0)) | 0, 0);

/**
 * A POST that adds something each time. If the user repeats it for lack of an answer, it keeps its key.
 * @param {string} path @param {unknown} body
 */
export async function create(path, body) {
  keptCreations.expire();
  const id = String(digestOf(JSON.stringify([path, body])));
  const kept = keptCreations.all().find((one) => one.id === id) ?? { id, key: newKey(), at: Date.now() };
  keptCreations.add(kept);

  const options = { key: kept.key, body };
  await insist("POST", path, options).catch((error) => {
    if (error.status && !isPassing(error)) keptCreations.remove(kept);
    else keptCreations.add({ ...kept, key: options.key });
    throw error;
  });
  keptCreations.remove(kept);
}
