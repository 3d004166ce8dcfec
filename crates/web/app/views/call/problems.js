// The notices for blocked sound, a device that is off, and a lost call. Screen readers also learn who comes and goes.

import { h } from "../../lib/dom.js";
import { useRef } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { callHere } from "../../store/calls.js";
import { labelOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { closure, hasRung } from "./company.js";
import { callDevices } from "./devices.js";
import { statusText } from "./dock.js";
import { joinCall } from "./entrance.js";
import { others, phase, sharing } from "./roster.js";
import { dropped, leave } from "./session.js";
import { isSoundBlocked, unblockSound } from "./speaker.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { Source } from "../../store/captures.js" */

const TITLES = {
  microphone: t("You can listen, but not speak"),
  camera: t("Your camera stays off"),
  screen: t("Your screen is not shared"),
};

/** By the name of the browser's error. @type {Record<"microphone" | "camera", Record<string, string>>} */
const ADVICE = {
  microphone: {
    InsecureError: t("Browsers allow the microphone only with https://. Ask your admin for such an address."),
    NotAllowedError: t(
      "Your browser blocks the microphone. Press the icon left of the address, and allow the microphone.",
    ),
    NotFoundError: t("No microphone is connected. Plug one in, or choose another one under Devices."),
    other: t("The microphone does not start. Close other programs that use it."),
  },
  camera: {
    InsecureError: t("Browsers allow the camera only with https://. Ask your admin for such an address."),
    NotAllowedError: t("Your browser blocks the camera. Press the icon left of the address, and allow the camera."),
    NotFoundError: t("No camera is connected. Plug one in, or choose another one under Devices."),
    other: t("The camera does not start. Close other programs that use it."),
  },
};

/** @param {Source} source @param {string} name of the browser's error */
export function adviceFor(source, name) {
  if (source !== "screen") return ADVICE[source][name] ?? ADVICE[source].other;
  return name === "InsecureError"
    ? t("Browsers allow the screen only with https://. Ask your admin for such an address.")
    : t("Allow your browser to record the screen, in the settings of your system.");
}

/** @param {string} title @param {string} text @param {[string, () => unknown][]} choices the first one is the main one @returns {Child} */
const notice = (title, text, choices) =>
  h(
    "section",
    { class: "call-notice", "aria-label": title, "data-testid": "call-notice" },
    h(
      "div",
      { class: "row", role: "alert" },
      h("span", { class: "tile bad" }, icon("warning")),
      h("div", null, h("b", null, title), h("p", null, text)),
    ),
    h(
      "div",
      { class: "row choices" },
      choices.map(([word, onClick], at) =>
        h("button", { type: "button", class: at ? "button" : "button primary", onClick }, word)
      ),
    ),
  );

export const CallProblems = () => [h(Silence), h(DeviceFailure), h(SystemMute), h(Closure), h(Dropped)];

const Silence = () =>
  isSoundBlocked.value &&
  notice(t("You cannot hear the call"), t("Your browser plays sound only after a click."), [[
    t("Turn on sound"),
    unblockSound,
  ]]);

function DeviceFailure() {
  const { failure } = callDevices;
  if (!failure.value) return null;
  const { source, name } = failure.value;
  return notice(TITLES[source], adviceFor(source, name), [
    [t("Try again"), () => callDevices.turnOn(source)],
    [source === "microphone" ? t("Only listen") : t("Close"), () => failure.value = null],
  ]);
}

const SystemMute = () =>
  callDevices.isSilenced() &&
  notice(TITLES.microphone, t("Your system has muted the microphone. Check its switch and your sound settings."), [
    [t("Only listen"), () => callDevices.turnOff("microphone")],
  ]);

function Closure() {
  if (!closure.value) return null;
  const title = t("Nobody sees or hears you");
  const dismiss = () => closure.value = null;
  if (closure.value === "held") {
    const text = t("If the last person returns within 10 seconds, your camera and microphone go on as before.");
    return notice(title, text, [[t("Leave|a call"), leave], [t("Keep them off"), dismiss]]);
  }
  if (closure.value === "paused") {
    const text = t("You are alone, so the call ends soon. If the last person returns, your microphone turns on again.");
    return notice(title, text, [[t("Leave|a call"), leave], [t("Stay muted"), dismiss]]);
  }
  return notice(title, t("Your devices were turned off, because you were alone in the call."), [
    [t("Unmute|microphone"), () => callDevices.turnOn("microphone")],
    [t("Close"), dismiss],
  ]);
}

function Dropped() {
  if (!dropped.value) return null;
  const { key, id, wasConnected } = dropped.value;
  const title = wasConnected ? t("You dropped out of the call") : t("Your browser cannot reach the call");
  const text = wasConnected
    ? t("It may go on in {conversation}.", { conversation: labelOf(key) })
    : t("A firewall may block its port. Try another network, or ask an admin to test calls in the team's settings.");
  return notice(title, text, [[t("Join again"), () => joinCall(key, id)], [
    t("Close"),
    () => dropped.value = null,
  ]]);
}

export function Announcements() {
  const now = others.value;
  const last = useRef({ users: now, text: "" });
  const { users: before } = last.current;
  const changes = [
    ...now.filter((user) => !before.includes(user)).map((user) => t("{name} is in the call.", { name: nameOf(user) })),
    ...before.filter((user) => !now.includes(user)).map((user) => t("{name} has left.", { name: nameOf(user) })),
  ];
  last.current = { users: now, text: callHere.value && (changes.join(" ") || last.current.text) };
  const lines = [
    {
      connecting: t("Connecting."),
      connected: t("You are in the call."),
      reconnecting: t("Reconnecting."),
    }[phase.value],
    callDevices.sent().microphone
      ? t("Your microphone is on.")
      : callDevices.isOn("microphone") && !callDevices.isSilenced()
      ? t("Your microphone starts.")
      : t("You are muted."),
    sharing.value && t("{name} shares a screen.", { name: nameOf(sharing.value) }),
    hasRung.value && statusText(),
    last.current.text,
  ];
  return h(
    "div",
    { class: "unseen", "aria-live": "polite" },
    callHere.value && lines.map((line) => h("p", null, line)),
  );
}
