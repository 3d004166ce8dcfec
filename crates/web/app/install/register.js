// Registers the service worker. Browsers offer it only over HTTPS and on localhost.

import { language } from "../lib/language.js";
import { reloadOnce } from "../lib/reload.js";
import { connection, isPageOld } from "../store/connection.js";
import { go } from "../store/router.js";
import { firstTry } from "../store/session.js";

/** The worker fetches all files of the web app. The first screen's own requests go first. */
const DELAY_MS = 1000;
const RETRY_MS = 30_000;
const RELOAD_RETRY_MS = 1_000;

/** @typedef {{ createScriptURL(address: string): string }} Policy */
/** @typedef {{ trustedTypes?: { createPolicy(name: string, rules: Policy): Policy } }} WithTrustedTypes */

/** A page may create it only once. @type {Policy | undefined} */
let policy;
let failures = 0;

/**
 * Null if the browser refuses the worker, as for a private window or an unknown certificate.
 * A further call changes nothing, unless the first installation has failed: then that goes on.
 */
export function registration() {
  if (!("serviceWorker" in navigator)) return Promise.resolve(null);
  const rules = { createScriptURL: () => "/worker.js" };
  policy ??= /** @type {WithTrustedTypes} */ (globalThis).trustedTypes?.createPolicy("worker", rules) ?? rules;
  return navigator.serviceWorker.register(policy.createScriptURL("")).catch(() => null);
}

async function install() {
  const { installing, active } = await registration() ?? {};
  // A first visit has loaded its translations past the worker.
  if (language !== "en") (installing ?? active)?.postMessage({ language });
  if (!installing || active) return;

  installing.onstatechange = () => {
    if (installing.state === "redundant") setTimeout(install, RETRY_MS * ++failures);
  };
}

/** `path` is that of a tapped notification. @param {{ data: { path?: string, mustReload?: boolean } }} event */
function hearWorker({ data }) {
  if (data.path) go(data.path);
  if (!data.mustReload) return;

  reloadOnce();
  // A dialog or an upload may hold the web app.
  setInterval(reloadOnce, RELOAD_RETRY_MS);
}

/** @param {object} message */
const notifyWorker = (message) => navigator.serviceWorker?.controller?.postMessage(message);

export async function registerWorker() {
  navigator.serviceWorker?.addEventListener("message", hearWorker);
  notifyWorker({ hasStarted: true });
  // Otherwise the button "Reload" would bring the kept page again.
  isPageOld.subscribe(() => isPageOld.peek() && notifyWorker({ isOld: true }));

  await firstTry;
  setTimeout(install, DELAY_MS);
  connection.subscribe(() => {
    if (connection.peek().state === "live" && !navigator.serviceWorker?.controller) setTimeout(install, DELAY_MS);
  });
}
