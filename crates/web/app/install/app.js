// The web app as an app: the name under its icon, and the way in which this browser installs it.

import { effect, signal } from "../lib/signal.js";
import { session } from "../store/session.js";

/** @typedef {Event & { prompt(): Promise<unknown> }} Offer */

/** Chromium makes one for a page that is not installed yet. */
const offer = signal(/** @type {Offer | null} */ (null));

export const isInstalled = () => matchMedia("(display-mode: standalone)").matches;

/** An iPad calls itself a Mac, but no Mac has a touch screen. */
const isAppleHandheld = () =>
  /iPhone|iPad/.test(navigator.userAgent) || (/Mac/.test(navigator.userAgent) && navigator.maxTouchPoints > 1);

/** With "prompt", the web app can ask the browser. With "guide", only the user can. */
export function wayToInstall() {
  if (isInstalled()) return undefined;
  if (offer.value) return "prompt";
  return isAppleHandheld() ? "guide" : undefined;
}

/** Call it inside a click. An offer works once, and the browser makes a new one if the user declines. */
export async function promptToInstall() {
  const taken = offer.peek();
  offer.value = null;
  await taken?.prompt();
}

/** Without the name, the icons of two teams would be equal. */
function nameManifest() {
  const link = /** @type {HTMLLinkElement} */ (document.querySelector("link[rel=manifest]"));
  const name = session.value?.team;
  const address = new URL(link.href);
  address.search = name ? String(new URLSearchParams({ name })) : "";
  if (link.href !== address.href) link.href = address.href;
}

/** The browser's own banner stays, because the screens before the sign-in have no button. */
export function keepInstallable() {
  addEventListener("beforeinstallprompt", (event) => offer.value = /** @type {Offer} */ (event));
  addEventListener("appinstalled", () => offer.value = null);
  effect(nameManifest);
}
