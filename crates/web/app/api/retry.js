// The retry rule of all requests: which failure is retried, after how long, and with which idempotency key.
//
// A request without a response may have taken effect, so its retry keeps the key, and the cluster applies it only once.
// Only the error `aborted` proves that a request never took effect. It also uses up the key, so the retry needs a new one.
//
// The queues decide what they send and in which order, and how they merge waiting changes. They ask this module about failures.

/** A response or an `ApiError`. Null and the status 0 mean that no response has arrived. */
/** @typedef {{ status: number, body: { code?: string }, retryAfter?: number } | null} Outcome */

/** The cluster keeps a key for 24 hours. A later retry could be applied a second time. */
export const KEY_AGE_MAX_MS = 20 * 3_600_000;
const BACKOFF_MIN_MS = 500;
const BACKOFF_MAX_MS = 10_000;

/** An idempotency key: a UUID of version 7. `crypto.randomUUID` is missing on plain HTTP. */
export function newKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(10));
  bytes[0] = (bytes[0] & 0x0f) | 0x70;
  bytes[2] = (bytes[2] & 0x3f) | 0x80;
  const random = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return (Date.now().toString(16).padStart(12, "0") + random).replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

/** Replaces a key that is used up. Several tabs may send the same write, so all must derive the same key. @param {string} key */
export const keyAfter = (key) =>
  key.replace(/.{8}$/, (end) => ((parseInt(end, 16) + 1) >>> 0).toString(16).padStart(8, "0"));

/** @param {Outcome} outcome */
const isAborted = (outcome) => outcome?.body?.code === "aborted";

/** The key for the attempt after this outcome. @param {string} key @param {Outcome} outcome */
export const retryKey = (key, outcome) => isAborted(outcome) ? keyAfter(key) : key;

/** Whether a later attempt may succeed. An unfinished upgrade does not count, because it can take days. @param {Outcome} outcome */
export const isTransient = (outcome) =>
  !outcome?.status || isAborted(outcome) ||
  ((outcome.status >= 500 || outcome.status === 408 || outcome.status === 429) &&
    !["upgrade_unfinished", "write_failed"].includes(outcome.body?.code ?? ""));

/** For a write that the browser has stored. It also outlasts an expired session, and waits for the next sign-in. @param {Outcome} outcome */
export const staysQueued = (outcome) => isTransient(outcome) || outcome?.status === 401;

/** For a write that the user waits for. A rate limit is reported at once. @param {Outcome} outcome */
export const isWorthWaiting = (outcome) => isTransient(outcome) && outcome?.status !== 429;

/** The delay after this many failures in a row. The header `Retry-After` overrides it. @param {number} failures @param {Outcome} [outcome] */
export const backoffMs = (failures, outcome) =>
  outcome?.retryAfter ? outcome.retryAfter * 1000 : Math.min(BACKOFF_MAX_MS, BACKOFF_MIN_MS * 2 ** (failures - 1));

/** @type {Set<() => void>} */
const pausing = new Set();

/** Waits, but only until the connection is back. @param {number} ms @returns {Promise<void>} */
export function pause(ms) {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      pausing.delete(end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    pausing.add(end);
  });
}

export const endPauses = () => [...pausing].forEach((end) => end());

/** @param {number} failures @param {Outcome} [outcome] */
export const backOff = (failures, outcome) => pause(backoffMs(failures, outcome));

/**
 * Sends a request until it has succeeded or failed for good, and returns the last response.
 * @template {Outcome} Result
 * @param {(key: string, attempt: number) => Promise<Result>} send makes one attempt, and throws to stop the retries
 * @param {{ key?: string, attempts?: number, shouldRetry?: typeof isTransient,
 *   wait?: (failures: number, outcome: Outcome) => Promise<unknown> }} [options] `key` is updated for a later call
 */
export async function sendWithRetries(send, options = {}) {
  const { attempts, shouldRetry = isTransient, wait = backOff } = options;
  for (let attempt = 1;; attempt += 1) {
    const response = await send(options.key ?? "", attempt);
    options.key &&= retryKey(options.key, response);
    if (!shouldRetry(response) || attempt === attempts) return response;
    await wait(attempt, response);
  }
}
