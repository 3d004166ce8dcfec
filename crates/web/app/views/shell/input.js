// Keys, clicks and the modals of apps, which work on every screen.

import { loadSheet } from "../../lib/lazy.js";
import { viewUpdate } from "../../store/apps.js";
import { go } from "../../store/router.js";
import { me } from "../../store/session.js";
import { ACTIONS, addActions, isOffered } from "../composer/actions.js";
import { attempt } from "../ui/toast.js";
import { SHELL_ACTIONS } from "./actions.js";
import { isChord } from "./chords.js";
import { openPlace, runHere } from "./places.js";

export function listenToKeys() {
  addActions(SHELL_ACTIONS);
  document.addEventListener("keydown", (event) => {
    if (!(event.ctrlKey || event.metaKey || event.altKey)) return;
    if (event.isComposing || event.defaultPrevented || !me() || document.querySelector("dialog[open]")) return;

    const action = ACTIONS.find((one) => one.keys && isChord(event, one.keys) && isOffered(one, openPlace()));
    if (!action) return;
    event.preventDefault();
    attempt(runHere(action));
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

/** All updates wait for the same promise, so they keep their order. */
export function listenToApps() {
  /** @type {Promise<typeof import("../apps/modal.js")> | undefined} */
  let code;
  viewUpdate.subscribe(async () => {
    const update = viewUpdate.peek();
    code ??= loadSheet("views/apps/modal.css").then(() => import("../apps/modal.js"));
    if (!await attempt(code.then(({ hearView }) => hearView(update)))) code = undefined;
  });
}
