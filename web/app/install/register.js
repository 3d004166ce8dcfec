// Registers the service worker. Browsers offer it only over HTTPS and on localhost.

/** The worker fetches all files of the page. The first screen's own requests go first. */
const DELAY_MS = 3000;

/** @typedef {{ createScriptURL(address: string): string }} Policy */
/** @typedef {{ trustedTypes?: { createPolicy(name: string, rules: Policy): Policy } }} WithTrustedTypes */

export function registerWorker() {
  if (!("serviceWorker" in navigator)) return;
  const rules = { createScriptURL: () => "/worker.js" };
  const policy = /** @type {WithTrustedTypes} */ (globalThis).trustedTypes?.createPolicy("worker", rules) ?? rules;
  // A private window or an unknown certificate refuses the worker. The page then needs a network to open.
  setTimeout(() => navigator.serviceWorker.register(policy.createScriptURL("")).catch(() => {}), DELAY_MS);
}
