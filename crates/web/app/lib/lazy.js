// Loads code and style sheets that are no part of the first load.

import { signal } from "./signal.js";

/** @type {Map<string, Promise<unknown>>} */
const sheets = new Map();

/** Adds a sheet once. It also resolves after a failure, because a view works without it. @param {string} path in `app` */
export function loadSheet(path) {
  const add = (/** @type {(event: unknown) => void} */ done) => {
    const href = new URL(`../${path}`, import.meta.url).href;
    document.head.append(
      Object.assign(document.createElement("link"), { rel: "stylesheet", href, onload: done, onerror: done }),
    );
  };
  const loading = sheets.get(path) ?? new Promise(add);
  sheets.set(path, loading);
  return loading;
}

/**
 * Gives a function that returns the module, or undefined until it and its sheet are there. Its caller is then drawn again.
 * @template T
 * @param {() => Promise<T>} load @param {string} [sheet]
 */
export function lazy(load, sheet) {
  const loaded = signal(/** @type {T | undefined} */ (undefined));
  /** @type {Promise<unknown> | undefined} */
  let loading;
  return () => {
    loading ??= Promise.all([load(), sheet && loadSheet(sheet)])
      .then(([code]) => loaded.value = code, () => loading = undefined);
    return loaded.value;
  };
}
