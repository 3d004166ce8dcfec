// Writes the browser's history in order. A move backwards is asynchronous, so later changes wait for its end.

/** A browser ignores a move to an entry that it has dropped, and sends no event. */
const TIMEOUT_MS = 2_000;

/** @type {(() => void)[]} */
const waiting = [];
/** Set while the page's own move is under way. @type {ReturnType<typeof setTimeout> | undefined} */
let deadline;

/** @param {() => void} change */
function serialized(change) {
  if (deadline) waiting.push(change);
  else change();
}

function arrive() {
  clearTimeout(deadline);
  deadline = undefined;
  while (!deadline && waiting.length) waiting.shift()?.();
}

/** @param {object} state @param {string} [address] */
export const pushEntry = (state, address) => serialized(() => history.pushState(state, "", address));

/** @param {object} state @param {string} [address] */
export const replaceEntry = (state, address) => serialized(() => history.replaceState(state, "", address));

/** Moves backwards without a call of the listener of `onMove`. @param {number} count */
export const rewind = (count) =>
  serialized(() => {
    deadline = setTimeout(arrive, TIMEOUT_MS);
    history.go(-count);
  });

/** Does the same as the browser's Back. */
export const goBack = () => serialized(() => history.back());

/** Calls the listener after Back and Forward. @param {() => void} listener */
export const onMove = (listener) => addEventListener("popstate", () => deadline ? arrive() : listener());
