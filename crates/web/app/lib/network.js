// Whether the gateway can be reached, and the wait for its return.

import { signal } from "./signal.js";

const PAUSE_MS = 3_000;
const TIMEOUT_MS = 10_000;

/** The store sets this while the gateway does not respond. */
export const isCut = signal(false);
const isAwaited = signal(false);

export const isOffline = () => isCut.value || isAwaited.value;

/** Asks the web app's own address, from which its files come. This does not reach the primary. */
export const isReachable = () =>
  fetch("/healthz", { signal: AbortSignal.timeout(TIMEOUT_MS) }).then(({ status }) => status < 500, () => false);

/** @returns {Promise<void>} */
function nextChance() {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      unsubscribe();
      removeEventListener("online", end);
      resolve();
    };
    const timer = setTimeout(end, PAUSE_MS);
    const unsubscribe = isCut.subscribe(end);
    addEventListener("online", end);
  });
}

/** @type {Promise<void> | undefined} */
let waiting;

async function wait() {
  while (!await isReachable()) {
    isAwaited.value = true;
    await nextChance();
  }

  isAwaited.value = false;
  waiting = undefined;
}

/** Resolves when the gateway has responded. All callers share the requests. */
export const untilOnline = () => waiting ??= wait();
