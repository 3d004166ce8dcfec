// The profiles that the next start need not read again. They are the server's own responses, and none is older than `since`.
// So the server can tell which of them have changed.

/** @import { Person } from "./people.js" */

/** One request checks this many. */
const CHECKED_MAX = 100;

export class KeptPeople {
  /** @type {string | undefined} */
  #since;
  /** @type {Map<string, Person>} */
  #profiles = new Map();
  #isShown;

  /** @param {(handle: string) => boolean} isShown */
  constructor(isShown) {
    this.#isShown = isShown;
  }

  /** As many as one request checks, the shown ones first. */
  take() {
    const rank = (/** @type {Person} */ { handle }) => Number(!this.#isShown(handle));
    const profiles = [...this.#profiles.values()].sort((a, b) => rank(a) - rank(b));
    return { since: this.#since, profiles: profiles.slice(0, CHECKED_MAX) };
  }

  /** @param {{ since?: string, profiles: Person[] }} kept */
  replace({ since, profiles }) {
    this.#since = since;
    this.#profiles = new Map(profiles.map((one) => [one.handle, one]));
  }

  /** @param {string} handle */
  drop(handle) {
    this.#profiles.delete(handle);
  }

  /** Call it before a lookup, and its result with the profiles that were found. */
  expect() {
    const since = this.#since;
    return (/** @type {Person[]} */ found) => {
      if (!since || since !== this.#since) return;
      for (const one of found) this.#profiles.set(one.handle, one);
    };
  }

  /**
   * Keeps and returns those that a response has confirmed. Its `since` says nothing of the others.
   * @param {Person[]} sent @param {{ since: string, stale_people?: string[] }} answer
   */
  confirm(sent, { since, stale_people: stale = [] }) {
    const profiles = sent.filter((one) => this.#profiles.get(one.handle) === one && !stale.includes(one.handle));
    this.replace({ since, profiles });
    return profiles;
  }
}
