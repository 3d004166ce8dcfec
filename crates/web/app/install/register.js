// Registers the service worker. Browsers offer it only over HTTPS and on localhost.

import { go } from "../store/router.js";

/** The worker fetches all files of the page. The first screen's own requests go first. */
const DELAY_MS = 3000;

/** @typedef {{ createScriptURL(address: string): string }} Policy */
/** @typedef {{ trustedTypes?: { createPolicy(name: string, rules: Policy): Policy } }} WithTrustedTypes */

/** @type {Promise<ServiceWorkerRegistration | null> | undefined} */
let registered;

/** Null if the browser refuses the worker, as for a private window or an unknown certificate. */
export function registration() {
  if (registered || !("serviceWorker" in navigator)) return registered ?? Promise.resolve(null);
  const rules = { createScriptURL: () => "/worker.js" };
  const policy = /** @type {WithTrustedTypes} */ (globalThis).trustedTypes?.createPolicy("worker", rules) ?? rules;
  return registered = navigator.serviceWorker.register(policy.createScriptURL("")).catch(() => null);
}

export function registerWorker() {
  // The worker passes on the tap on a notification.
  navigator.serviceWorker?.addEventListener("message", ({ data }) => data.path && go(data.path));
  setTimeout(registration, DELAY_MS);
}
