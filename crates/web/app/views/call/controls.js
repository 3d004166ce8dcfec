// The buttons that several views of a call share.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { callHere, isStageOpen } from "../../store/calls.js";
import { channelPath, go, openChannel } from "../../store/router.js";
import { callDevices } from "./devices.js";
import { checkDevices, mayCheckDevices } from "./entrance.js";
import { floatable, isFloating, toggleFloating } from "./floating.js";
import { leave } from "./session.js";
import { sign } from "./signs.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { Devices } from "./devices.js" */

/** The word stays for screen readers where the styles hide it. @param {string} word @param {Child} picture @param {string} classes @param {() => unknown} onClick */
const control = (word, picture, classes, onClick) =>
  h("button", { type: "button", class: `button ${classes}`, title: word, onClick }, picture, h("span", null, word));

/** @param {string} label @param {Child} picture @param {(event: Event) => unknown} onClick @param {boolean} [isPressed] */
export const iconTool = (label, picture, onClick, isPressed) =>
  h(
    "button",
    { type: "button", class: "tool", title: label, "aria-label": label, "aria-pressed": isPressed, onClick },
    picture,
  );

/** @param {{ devices?: Devices }} props */
export function MuteButton({ devices = callDevices }) {
  const isOn = devices.isOn("microphone");
  const word = isOn ? t("Mute|microphone") : t("Unmute|microphone");
  const toggle = () => devices.toggle("microphone");
  return isOn && !devices.isSilenced()
    ? control(word, icon("microphone"), "", toggle)
    : control(word, sign("muted"), "off", toggle);
}

/** @param {{ devices?: Devices }} props */
export function CameraButton({ devices = callDevices }) {
  const isOn = devices.isOn("camera");
  const classes = isOn ? "film on" : "film";
  return control(isOn ? t("Stop camera") : t("Start camera"), sign("video"), classes, () => devices.toggle("camera"));
}

/** @param {{ channel: string }} props */
export const CheckButton = ({ channel: key }) =>
  mayCheckDevices(key) && iconTool(t("Check devices"), icon("settings"), () => checkDevices(key));

export const FloatButton = () =>
  floatable.value && iconTool(t("Floating window"), sign("float"), toggleFloating, isFloating.value);

/** Phones cannot share their screen. */
export const ShareButton = () =>
  "getDisplayMedia" in (navigator.mediaDevices ?? {}) &&
  control(
    callDevices.isOn("screen") ? t("Stop sharing") : t("Share|the screen"),
    sign("screen"),
    // deno-lint-ignore texts/untranslated
    callDevices.isOn("screen") ? "share on" : "share",
    () => callDevices.toggle("screen"),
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
  callDevices.toggle("microphone");
});
