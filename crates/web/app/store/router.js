// The address, and the steps of the history. Back closes an open dialog, sheet or menu before it leaves the screen.
//
// Overlays share one extra step, the guard. It stays when they close, because `history.back()` is asynchronous and
// would race with the next navigation. The next screen takes its place, and Back skips it.

import { signal } from "../lib/signal.js";

/** `/c/general/1.2?thread=3` has the screen "c" and the parts "general" and "1.2". */
/**
 * `how` is "back" after Back or Forward, and "again" after a link to the address that was open.
 * @typedef {{ address: string, path: string, screen: string, parts: string[], query: URLSearchParams, hash: string,
 *   how?: "back" | "again" }} Route
 */

/** @param {string} part */
function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** @param {Route["how"]} [how] @returns {Route} */
function current(how) {
  const { pathname: path, search, hash } = location;
  const [screen = "", ...parts] = path.split("/").filter(Boolean).map(decoded);
  return {
    address: path + search + hash,
    path,
    screen,
    parts,
    query: new URLSearchParams(search),
    hash: hash.slice(1),
    how,
  };
}

export const route = signal(current());

/** The open overlays, the topmost last. @type {{ close: () => void, dismiss?: () => void }[]} */
const overlays = [];
/** A guard has the `id` of the step that it guards. @type {{ id: number, isGuard?: boolean, isChanged?: boolean }} */
let step = history.state ?? { id: Math.random() };
history.replaceState(step, "");

/** @param {string} key @param {string | null} [id] a message @param {string | null} [thread] */
export const channelPath = (key, id, thread) =>
  `/c/${encodeURIComponent(key)}${id ? `/${id}` : ""}${thread ? `?thread=${thread}` : ""}`;

/** The key of the open conversation. */
export const openChannel = () => (route.value.screen === "c" ? route.value.parts[0] : undefined);

function closeOverlays() {
  for (const { close } of overlays.splice(0).reverse()) close();
}

/** Opens a screen, and closes all overlays. @param {string} address */
export function go(address) {
  closeOverlays();
  const isAgain = address === route.peek().address;
  if (!isAgain) {
    // The guarded step lacks a change of the address that came later, such as a filter of the search.
    const method = step.isGuard && !step.isChanged ? "replaceState" : "pushState";
    step = { id: Math.random() };
    history[method](step, "", address);
  }
  route.value = current(isAgain ? "again" : undefined);
}

/** Changes the address without a step in the history. @param {string} address */
export function replace(address) {
  if (step.isGuard) step = { ...step, isChanged: true };
  history.replaceState(step, "", address);
  route.value = current();
}

function guard() {
  if (step.isGuard) return;
  step = { id: step.id, isGuard: true };
  history.pushState(step, "");
}

/**
 * Call this when an overlay opens. Back and `go` then call `close`. Call the result when it closes in any way.
 * @param {() => void} close
 * @param {() => void} [dismiss] Back calls it instead, and the overlay may stay open.
 */
export function overlay(close, dismiss) {
  const own = { close, dismiss };
  overlays.push(own);
  guard();
  return () => {
    if (overlays.includes(own)) overlays.splice(overlays.indexOf(own), 1);
  };
}

addEventListener("popstate", () => {
  const left = step;
  step = history.state ?? { id: Math.random() };
  if (!left.isGuard || left.id !== step.id) {
    closeOverlays();
    route.value = current("back");
    return;
  }
  history.replaceState(step, "", route.peek().address);
  const top = overlays.at(-1);
  if (!top) return history.back();
  if (top.dismiss) top.dismiss();
  else overlays.pop()?.close();
  if (overlays.length) guard();
});
