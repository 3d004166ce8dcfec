// Collects the names that views ask for, so that one request looks up many.

const NAMES_MAX = 100;

/**
 * Each name is asked once, until `forget`.
 * @param {(names: string[]) => Promise<void>} lookUp
 * @param {() => unknown} [ready] Names are collected until its promise resolves.
 */
export function batched(lookUp, ready) {
  /** @type {Set<string>} */
  const asked = new Set();
  /** @type {Set<string>} */
  const waiting = new Set();
  const send = async () => {
    await ready?.();
    const names = [...waiting];
    waiting.clear();
    while (names.length) lookUp(names.splice(0, NAMES_MAX));
  };
  return {
    /** @param {string} name */
    want(name) {
      // The names of a request are separated by commas.
      if (asked.has(name) || !/^[^,\s]{1,80}$/.test(name)) return;
      asked.add(name);
      if (!waiting.size) setTimeout(send);
      waiting.add(name);
    },
    /** Another request answers for this name. @param {string} name */
    have(name) {
      asked.add(name);
      waiting.delete(name);
    },
    /** @param {string} [name] all, if there is none */
    forget: (name) => void (name ? asked.delete(name) : asked.clear()),
  };
}

/**
 * Runs `work` once at a time. Any number of calls during a run cause one more run, and wait for it.
 * @template T
 * @param {() => Promise<T>} work
 * @param {() => unknown} [ready] Each run first waits for its promise, and serves all calls until then.
 */
export function coalesced(work, ready) {
  /** @type {Promise<T> | null} */
  let running = null;
  /** @type {Promise<T> | null} */
  let next = null;
  const run = () => {
    next = null;
    return running = work().finally(() => running = null);
  };
  return () => {
    if (running || ready) next ??= Promise.allSettled([running]).then(ready).then(run);
    return next ?? run();
  };
}
