// Decides when the web app goes on at the name of another machine: its line is lost, or its gateway is slow or cut off.
// Firefox needs this, because it waits minutes before it tries the second address of the team's name.

const ASK_EVERY_MS = 5_000;
const SEARCH_PAUSE_MIN_MS = 250;
const PAUSE_MAX_MS = 10_000;
/** A new line gets this long to open, and more if the outage lasts. */
const OPEN_MS = 3_000;

/**
 * @typedef {object} Ways
 * @property {() => Promise<boolean>} isFit Asks the present gateway.
 * @property {(signal: AbortSignal) => Promise<string | null>} find The origin of another machine that is fit.
 * @property {(origin: string) => void} move
 */

export class Failover {
  #ways;
  #askAt = 0;
  #searchAt = 0;
  #now = 0;
  #isFit = true;
  /** @type {number | null} */
  #downSince = null;
  /** Searches overlap, because a silent machine keeps a search open in which all others have declined. */
  #searches = new AbortController();

  /** @param {Ways} ways */
  constructor(ways) {
    this.#ways = ways;
  }

  /** @param {number} now @param {"live" | "opening" | "lost"} line */
  check(now, line) {
    this.#now = now;
    if (line === "opening") return;
    if (line === "live" && now >= this.#askAt) {
      this.#askAt = now + ASK_EVERY_MS;
      this.#ways.isFit().then((isFit) => this.#isFit = isFit);
    }
    if (line === "live" && this.#isFit) return this.#rest();
    const downMs = now - (this.#downSince ??= now);
    if (now < this.#searchAt) return;
    this.#searchAt = now + Math.min(PAUSE_MAX_MS, SEARCH_PAUSE_MIN_MS + downMs / 8);
    this.#search(line === "live", downMs);
  }

  /** @param {boolean} isLive @param {number} downMs */
  async #search(isLive, downMs) {
    const { signal } = this.#searches;
    const origin = await this.#ways.find(signal);
    // During an election all gateways are unfit, and the present one recovers with the others.
    if (origin && isLive && (this.#isFit = await this.#ways.isFit())) return;
    if (origin && !signal.aborted) this.#move(origin, downMs);
  }

  #rest() {
    if (this.#downSince === null) return;
    this.#downSince = null;
    this.#searchAt = 0;
    this.#endSearches();
  }

  /** @param {string} origin @param {number} downMs */
  #move(origin, downMs) {
    this.#endSearches();
    this.#isFit = true;
    this.#searchAt = this.#now + OPEN_MS + Math.min(PAUSE_MAX_MS, downMs);
    this.#ways.move(origin);
  }

  #endSearches() {
    this.#searches.abort();
    this.#searches = new AbortController();
  }
}
