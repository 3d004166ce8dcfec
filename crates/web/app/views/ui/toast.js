// Short notices that go away by themselves. They stand at the top, away from the newest message.

import { ApiError, reasonOf } from "../../api/client.js";
import { h, render } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { noteFailedImport } from "../../lib/lazy.js";
import { announceInDialog } from "./announce.js";
/** @import { ApiResponse } from "../../api/client.js" */

const SHOWN_MS = 5_000;
const BAD_SHOWN_MS = 10_000;
const UNDO_SHOWN_MS = 10_000;
const TOASTS_MAX = 3;

/** @typedef {{ text: string, bad: boolean, undo?: () => unknown }} Toast */

/** @type {Toast[]} */
let toasts = [];
/** @type {HTMLElement | undefined} */
let region;

/** @param {Toast} gone */
function remove(gone) {
  toasts = toasts.filter((one) => one !== gone);
  draw();
}

/** @param {Toast} shown */
function drawOne(shown) {
  const { text, bad, undo } = shown;
  const onClick = () => {
    remove(shown);
    undo?.();
  };
  return h(
    "p",
    { key: text, class: bad ? "toast bad" : "toast", role: "alert" },
    bad && icon("warning"),
    text,
    undo && h("button", { type: "button", onClick }, t("Undo")),
  );
}

function draw() {
  if (!region) {
    region = Object.assign(document.createElement("div"), { className: "toasts", popover: "manual" });
    region.dataset.testid = "toasts";
    document.body.append(region);
  }
  render(toasts.map(drawOne), region);
}

/** It replaces a toast with the same text. @param {string} text @param {Partial<Omit<Toast, "text">>} options */
export function toast(text, { bad = false, undo } = {}) {
  const added = { text, bad, undo };
  toasts = [...toasts.filter((one) => one.text !== text), added].slice(-TOASTS_MAX);
  draw();
  announceInDialog(text);
  // Only the newest popover lies above an open dialog.
  region?.togglePopover?.(false);
  region?.togglePopover?.(true);
  setTimeout(() => remove(added), bad ? BAD_SHOWN_MS : undo ? UNDO_SHOWN_MS : SHOWN_MS);
}

/** The sentence for a refusal, or for no response. @param {ApiResponse | null | undefined} response */
export const errorOf = (response) => new ApiError(response).message;

/** Whether a request succeeded. Otherwise a toast says why not. @param {ApiResponse | null | undefined} response */
export function isDone(response) {
  if (response && response.status < 300) return true;
  toast(errorOf(response), { bad: true });
  return false;
}

/** The same for work that throws. @param {Promise<unknown>} work */
export const attempt = (work) =>
  work.then(() => true, (error) => {
    toast(noteFailedImport(error) ?? reasonOf(error), { bad: true });
    return false;
  });
