// The web app reloads by itself only if that loses nothing, and never in a loop.

const RELOADED_AT = "lockstep:reloaded-at";
const APART_MIN_MS = 300_000;

/** @type {Set<symbol>} */
const holds = new Set();

/** Keeps the web app from reloading by itself. Gives the release, which may be called twice. @returns {() => void} */
export function holdReload() {
  const hold = Symbol();
  holds.add(hold);
  return () => void holds.delete(hold);
}

/**
 * Also makes the browser ask before it closes the page. Returns the function that ends this.
 * @param {() => boolean} [wouldLose] whether there is something to lose at that moment
 */
export function holdPage(wouldLose = () => true) {
  const held = new AbortController();
  const release = () => held.abort();
  held.signal.addEventListener("abort", holdReload());
  addEventListener("beforeunload", (event) => wouldLose() && event.preventDefault(), { signal: held.signal });
  // The page sends this event itself when the access has ended. Then it must not stay. A persisted page may come back.
  addEventListener("pagehide", (event) => event.persisted || release(), { signal: held.signal });
  return release;
}

export const mayReload = () => !holds.size && !document.querySelector("dialog[open]");

export function reloadOnce() {
  if (!mayReload()) return;
  try {
    if (Date.now() - Number(sessionStorage.getItem(RELOADED_AT)) < APART_MIN_MS) return;
    sessionStorage.setItem(RELOADED_AT, String(Date.now()));
    location.reload();
  } catch {
    // Without storage, the next page would not know of this reload.
  }
}
