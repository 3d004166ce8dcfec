// Loads code and style sheets that are no part of the first load.
//
// A browser may remember a failed import until the next reload. So a tab that is offline and has no worker waits for
// the gateway before it imports. A failed download is repeated once, when the gateway responds. After that, the web app
// counts as incomplete, and only a reload helps.

import { t } from "./language.js";
import { isOffline, isReachable, untilOnline } from "./network.js";
import { signal, untracked } from "./signal.js";

/** Whether some code has failed to load. */
export const isIncomplete = signal(false);

/** Browsers give this error no type of its own. @param {unknown} error */
const isFailedImport = (error) => /dynamically imported module|module script failed/.test(String(error));

/** Only a request gives certainty: a browser without a network still reaches a gateway on its own machine. */
const mayFail = () => !navigator.serviceWorker?.controller && (navigator.onLine === false || untracked(isOffline));

/** @type {Map<string, Promise<unknown>>} */
const sheets = new Map();

/** Gives whether the sheet has loaded. @param {string} path @returns {Promise<boolean>} */
function addSheet(path) {
  return new Promise((resolve) => {
    const href = new URL(`../${path}`, import.meta.url).href;
    const link = Object.assign(document.createElement("link"), { rel: "stylesheet", href });
    link.onload = () => resolve(true);
    link.onerror = () => {
      link.remove();
      resolve(false);
    };
    document.head.append(link);
  });
}

/** @param {string} path */
async function repeatSheet(path) {
  await untilOnline();
  if (!await addSheet(path)) sheets.delete(path);
}

/** Adds a sheet once. It also resolves after a failure, because a view works without it. @param {string} path in `app` */
export function loadSheet(path) {
  const loading = sheets.get(path) ?? addSheet(path).then((isLoaded) => {
    if (!isLoaded) repeatSheet(path);
  });
  sheets.set(path, loading);
  return loading;
}

/** @template T @param {() => Promise<T>} load */
async function loadWithRetries(load) {
  if (mayFail()) await untilOnline();
  try {
    return await load();
  } catch (error) {
    if (!isFailedImport(error)) throw error;
    await untilOnline();
    return load();
  }
}

/**
 * Gives a function that returns the module, or undefined until it and its sheets are there. Its caller is then drawn again.
 * @template T
 * @param {() => Promise<T>} load @param {string[]} paths of the sheets
 */
export function lazy(load, ...paths) {
  const loaded = signal(/** @type {T | undefined} */ (undefined));
  const hasFailed = signal(false);
  /** @type {Promise<unknown> | undefined} */
  let loading;

  const loadAll = () => Promise.all([load(), ...paths.map(loadSheet)]);
  const fail = (/** @type {unknown} */ error) => {
    console.error(error);
    hasFailed.value = isIncomplete.value = true;
  };
  const read = () => {
    loading ??= loadWithRetries(loadAll).then(([code]) => loaded.value = code, fail);
    return loaded.value;
  };
  return Object.assign(read, { hasFailed });
}

/** For a click, which must not take effect minutes later. Gives undefined after a failure. @template T @param {() => Promise<T>} load */
export async function loadNow(load) {
  if (mayFail() && !await isReachable()) return undefined;
  return load().catch(() => void (isIncomplete.value = true));
}

/** Marks the web app as incomplete after a failed import, and gives the sentence for it. @param {unknown} error */
export function noteFailedImport(error) {
  if (!isFailedImport(error)) return undefined;

  isIncomplete.value = true;
  return t("This did not load. Check your connection, and try again.");
}

/** Calls `report` for each failed import that no code has handled, such as that of a dialog. @param {(text: string) => void} report */
export function onFailedImport(report) {
  addEventListener("unhandledrejection", ({ reason }) => {
    const text = noteFailedImport(reason);
    if (text) report(text);
  });
}
