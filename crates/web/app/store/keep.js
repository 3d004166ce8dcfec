// The browser's local storage. The web app also works without it.

import { signal } from "../lib/signal.js";
import { eraseBytes } from "./bytes.js";

const PREFIX = "lockstep:";
/** The copy of the store for the next visit. It is the only value that may be dropped to make room. */
export const SNAPSHOT = "snapshot";

let mayWrite = true;
let isAllowed = (/** @type {string} */ _name) => true;

/** Asks `allows` before each new value. @param {(name: string) => boolean} allows */
export const guardWrites = (allows) => void (isAllowed = allows);

/** @type {<T>(name: string, fallback: T) => T} */
export const read = (name, fallback) => {
  try {
    return JSON.parse(localStorage.getItem(PREFIX + name) ?? "null") ?? fallback;
  } catch {
    return fallback;
  }
};

/** Writes a value; undefined removes it. Tells whether the browser has taken it. @param {string} name @param {unknown} value */
export function write(name, value) {
  if (value !== undefined && !isAllowed(name)) return false;

  for (let attempt = 0; attempt < 2 && mayWrite; attempt += 1) {
    try {
      if (attempt) localStorage.removeItem(PREFIX + SNAPSHOT);
      if (value === undefined) localStorage.removeItem(PREFIX + name);
      else localStorage.setItem(PREFIX + name, JSON.stringify(value));
      return true;
    } catch {
      // The storage is full or disabled.
    }
  }
  return false;
}

let hasAskedToPersist = false;

/** Asks the browser not to evict the storage when space is short. Firefox asks its user, so call it only when something waits. */
export function askToPersist() {
  if (hasAskedToPersist) return;
  hasAskedToPersist = true;
  navigator.storage?.persist?.().catch(() => {});
}

/** The names of the stored values. */
export function names() {
  try {
    return Object.keys(localStorage).filter((key) => key.startsWith(PREFIX)).map((key) => key.slice(PREFIX.length));
  } catch {
    return [];
  }
}

/** Returns the names. @param {() => Storage[]} storages the source and the target @param {string} start of the names */
function move(storages, start) {
  try {
    const [source, target] = storages();
    return Object.keys(source).filter((key) => key.startsWith(PREFIX + start)).map((key) => {
      // A value in the local storage is the newer one.
      if (target === sessionStorage || !target.getItem(key)) target.setItem(key, source[key]);
      source.removeItem(key);
      return key.slice(PREFIX.length);
    });
  } catch {
    return [];
  }
}

/** Moves values into the storage that ends with this tab. @param {string} start of their names */
export const moveToTab = (start) => move(() => [localStorage, sessionStorage], start);
/** Undoes `moveToTab`, and returns the names. @param {string} start */
export const takeFromTab = (start) => move(() => [sessionStorage, localStorage], start);

/** Removes the values that end with this tab. */
export function forgetTab() {
  try {
    for (const key of Object.keys(sessionStorage)) if (key.startsWith(PREFIX)) sessionStorage.removeItem(key);
  } catch {
    // The storage is disabled.
  }
}

/** Ends all writing, so that a tab which is about to close brings nothing back. */
export function makeReadOnly() {
  mayWrite = false;
}

export const isReadOnly = () => !mayWrite;

/** Also removes the bytes of unsent files. It never rejects, and waits for at most 2 s. */
export function forgetAll() {
  makeReadOnly();
  for (const name of names()) localStorage.removeItem(PREFIX + name);
  forgetTab();
  return eraseBytes();
}

/** Calls `hear` with the name of each value that another tab changes. @param {(name: string) => void} hear */
export function onOtherTab(hear) {
  addEventListener("storage", ({ key }) => key?.startsWith(PREFIX) && hear(key.slice(PREFIX.length)));
}

/**
 * A signal that survives a reload, and is the same in all tabs. Make it once, in a module.
 * @template T
 * @param {string} name
 * @param {T} fallback
 * @returns {{ value: T }}
 */
export function kept(name, fallback) {
  const inner = signal(read(name, fallback));
  onOtherTab((changed) => changed === name && (inner.value = read(name, fallback)));
  return {
    get value() {
      return inner.value;
    },
    set value(value) {
      write(name, value);
      inner.value = value;
    },
  };
}
