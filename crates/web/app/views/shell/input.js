// Keys, clicks and the modals of apps, which work on every screen.

import { COMMAND } from "../../lib/device.js";
import { loadSheet } from "../../lib/lazy.js";
import { viewNews } from "../../store/apps.js";
import { countIn } from "../../store/inbox.js";
import { channelPath, go, openChannel } from "../../store/router.js";
import { me } from "../../store/session.js";
import { sidebarKeys } from "../../store/sidebar.js";
import { hasUnread } from "../../store/unread.js";
import { attempt } from "../ui/toast.js";
import { openSwitcher } from "./switcher.js";

export const showKeys = () => attempt(import("./keys.js").then(({ openKeys }) => openKeys(COMMAND)));

/** @param {number} step @param {boolean} isForUnread */
function goToNeighbour(step, isForUnread) {
  const open = openChannel() ?? "";
  const isWanted = (/** @type {string} */ key) => !isForUnread || key === open || hasUnread(key) || countIn(key);
  const keys = sidebarKeys().filter(isWanted);
  const at = keys.indexOf(open);
  const next = keys.at(at < 0 ? Math.min(step, 0) : (at + step) % keys.length);
  if (next && next !== open) go(channelPath(next));
}

export function listenToKeys() {
  document.addEventListener("keydown", (event) => {
    if (event.isComposing || event.defaultPrevented || !me() || document.querySelector("dialog[open]")) return;
    const isCommand = (event.ctrlKey || event.metaKey) && !event.altKey;
    const step = event.altKey && { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (isCommand && !event.shiftKey && event.key?.toLowerCase() === "k") openSwitcher();
    else if (isCommand && event.key === "/") showKeys();
    else if (step) goToNeighbour(step, event.shiftKey);
    else return;
    event.preventDefault();
  });
}

/** A link to a screen opens it without loading the page again. */
export function listenToLinks() {
  document.addEventListener("click", (event) => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey || event.button) {
      return;
    }
    const link = event.composedPath().find((node) => node instanceof HTMLAnchorElement);
    const address = link?.matches(":not([download], [target])") && link.getAttribute("href");
    if (!address || !/^\/(?![/\\]|v1\/)/.test(address)) return;
    event.preventDefault();
    go(address);
  });
}

/** All news wait for the same promise, so they keep their order. */
export function listenToApps() {
  /** @type {Promise<typeof import("../apps/modal.js")> | undefined} */
  let code;
  viewNews.subscribe(async () => {
    const news = viewNews.peek();
    code ??= loadSheet("views/apps/modal.css").then(() => import("../apps/modal.js"));
    if (!await attempt(code.then(({ hearView }) => hearView(news)))) code = undefined;
  });
}
