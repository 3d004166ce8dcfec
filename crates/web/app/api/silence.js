// Decides when a socket is dead. A machine without power closes no connection, so only its silence shows it.
// While somebody looks at the web app or waits for a response, a quiet socket gets a probe, which must be answered soon.

const QUIET_MS = 1_250;
const TIMEOUT_MS = 1_500;
/** The gateway sends something about every 5 s by itself. */
const SILENCE_MS = 12_000;
/** A later check means that the page itself was frozen, so messages may be waiting unread. */
const FROZEN_MS = 1_000;
/** A line that lives this long ends the longer timeout. */
const STEADY_MS = 60_000;

export class Silence {
  #heardAt = 0;
  #checkedAt = 0;
  #endedAt = -Infinity;
  /** @type {number | null} */
  #probedAt = null;
  /** It doubles with each end. On a slow link, a large response may take longer than the first one. */
  #timeoutMs = TIMEOUT_MS;

  /** @param {number} now */
  hear(now) {
    this.#heardAt = now;
    this.#probedAt = null;
    if (now - this.#endedAt > STEADY_MS) this.#timeoutMs = TIMEOUT_MS;
  }

  /**
   * What to do with the line now.
   * @param {number} now @param {boolean} mayProbe
   * @returns {"probe" | "end" | undefined}
   */
  check(now, mayProbe) {
    if (now - this.#checkedAt > FROZEN_MS) this.#probedAt = null;
    this.#checkedAt = now;
    if (now - this.#heardAt > SILENCE_MS || now - (this.#probedAt ?? now) > this.#timeoutMs) {
      this.#endedAt = this.#heardAt = now;
      this.#probedAt = null;
      this.#timeoutMs = Math.min(2 * this.#timeoutMs, SILENCE_MS);
      return "end";
    }
    if (!mayProbe || this.#probedAt !== null || now - this.#heardAt < QUIET_MS) return;
    this.#probedAt = now;
    return "probe";
  }
}
