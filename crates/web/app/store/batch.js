// Collects the names that views ask for, so that one request looks up many.

const NAMES_MAX = 100;

/**
 * Each name is asked once, until `forget`.
 * @param {(names: string[]) => Promise<void>} lookUp
 */
export function batched(lookUp) {
  /** @type {Set<string>} */
  const asked = new Set();
  /** @type {string[]} */
  const waiting = [];
  const send = () => {
    while (waiting.length) lookUp(waiting.splice(0, NAMES_MAX));
  };
  return {
    /** @param {string} name */
    want(name) {
      // The names of a request are separated by commas.
      if (asked.has(name) || !/^[^,\s]{1,80}$/.test(name)) return;
      asked.add(name);
      if (waiting.push(name) === 1) setTimeout(send);
    },
    /** @param {string} name */
    have: (name) => void asked.add(name),
    /** @param {string} [name] all, if there is none */
    forget: (name) => void (name ? asked.delete(name) : asked.clear()),
  };
}

/**
 * Runs `work` once at a time. Any number of calls during a run cause one more run, and wait for it.
 * @param {() => Promise<void>} work
 */
export function coalesced(work) {
  /** @type {Promise<void> | null} */
  let running = null;
  /** @type {Promise<void> | null} */
  let next = null;
  /** @returns {Promise<void>} */
  const run = () => {
    if (!running) return running = work().finally(() => running = null);
    return next ??= running.then(() => {
      next = null;
      return run();
    });
  };
  return run;
}
