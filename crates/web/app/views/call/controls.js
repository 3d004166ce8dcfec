// The buttons that the dock and the stage share.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { callHere, isStageOpen } from "../../store/calls.js";
import { channelPath, go, openChannel } from "../../store/router.js";
import { isOn, toggle } from "./devices.js";
import { leave } from "./session.js";
import { sign } from "./signs.js";
/** @import { Child } from "../../lib/dom.js" */

/** The word stays for screen readers where the styles hide it. @param {string} word @param {Child} picture @param {string} classes @param {() => unknown} onClick */
const control = (word, picture, classes, onClick) =>
  h("button", { type: "button", class: `button ${classes}`, title: word, onClick }, picture, h("span", null, word));

export const MuteButton = () =>
  isOn("microphone")
    ? control(t("Mute|microphone"), icon("microphone"), "", () => toggle("microphone"))
    : control(t("Unmute|microphone"), sign("muted"), "off", () => toggle("microphone"));

export const CameraButton = () =>
  control(
    isOn("camera") ? t("Stop camera") : t("Start camera"),
    sign("video"),
    isOn("camera") ? "on" : "",
    () => toggle("camera"),
  );

/** Phones cannot share their screen. */
export const ShareButton = () =>
  "getDisplayMedia" in (navigator.mediaDevices ?? {}) &&
  control(
    isOn("screen") ? t("Stop sharing") : t("Share|the screen"),
    sign("screen"),
    // deno-lint-ignore texts/untranslated
    isOn("screen") ? "share on" : "share",
    () => toggle("screen"),
  );

/** For a button that goes away with its click, and would take the focus with it. */
export const focusCallButton = () =>
  requestAnimationFrame(() => /** @type {HTMLElement | null} */ (document.querySelector(".bar .call"))?.focus());

function leaveAndFocus() {
  leave();
  focusCallButton();
}

export const LeaveButton = () => control(t("Leave|a call"), sign("hangUp"), "leave", leaveAndFocus);

export function openStage() {
  if (openChannel() !== callHere.peek() || isStageOpen.peek() || document.querySelector(".app.home")) {
    go(channelPath(callHere.peek()));
  }
  isStageOpen.value = true;
}

// As in Slack. It also works while one writes.
addEventListener("keydown", (event) => {
  if (!callHere.peek() || event.code !== "Space" || !event.shiftKey || !(event.ctrlKey || event.metaKey)) return;
  event.preventDefault();
  toggle("microphone");
});
