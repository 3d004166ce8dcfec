// The notices for a device that does not start, and for a lost call. Screen readers also learn who comes and goes.

import { h } from "../../lib/dom.js";
import { useRef } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { callHere } from "../../store/calls.js";
import { labelOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { me } from "../../store/session.js";
import { attempt } from "../ui/toast.js";
import { failure, isOn, tracks, turnOn } from "./devices.js";
import { statusText } from "./dock.js";
import { dropped, isUnanswered, people, phase, sharing } from "./session.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { Source } from "./connection.js" */
/** @import { Join } from "./ring.js" */

const TITLES = {
  microphone: "You can listen, but not speak",
  camera: "Your camera stays off",
  screen: "Your screen is not shared",
};

/** @param {Source} source @param {string} name of the browser's error */
export function adviceFor(source, name) {
  if (name === "InsecureError") {
    return `Browsers allow the ${source} only with https://. Ask your admin for such an address.`;
  }
  if (source === "screen") return "Allow your browser to record the screen, in the settings of your system.";
  if (name === "NotAllowedError") {
    return `Your browser blocks the ${source}. Press the icon left of the address, and allow the ${source}.`;
  }
  if (name === "NotFoundError") return `No ${source} is connected. Plug one in, or choose another one under Devices.`;
  return `The ${source} does not start. Close other programs that use it.`;
}

/** @param {string} title @param {string} text @param {[string, () => unknown][]} choices the first one is the main one @returns {Child} */
const notice = (title, text, choices) =>
  h(
    "section",
    { class: "call-notice", "aria-label": title, "data-testid": "call-notice" },
    h(
      "div",
      { class: "row", role: "alert" },
      h("span", { class: "tile bad" }, icon("alert")),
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

/** @param {{ join: Join }} props */
export function Troubles({ join }) {
  if (failure.value) {
    const { source, name } = failure.value;
    return notice(TITLES[source], adviceFor(source, name), [
      ["Try again", () => turnOn(source)],
      [source === "microphone" ? "Only listen" : "Close", () => failure.value = null],
    ]);
  }
  if (!dropped.value) return null;
  const { key, id, wasConnected } = dropped.value;
  const title = wasConnected ? "You dropped out of the call" : "Your browser cannot reach the call";
  const text = wasConnected
    ? `It may go on in ${labelOf(key)}.`
    : "A firewall may block its port. Try another network, or ask an admin to test calls in the team's settings.";
  return notice(title, text, [["Join again", () => attempt(join(key, id))], ["Close", () => dropped.value = null]]);
}

export function Announcements() {
  const now = people.value.map(({ user }) => user).filter((user) => user !== me());
  const last = useRef({ users: now, text: "" });
  const { users: before } = last.current;
  const changes = [
    ...now.filter((user) => !before.includes(user)).map((user) => `${nameOf(user)} is in the call.`),
    ...before.filter((user) => !now.includes(user)).map((user) => `${nameOf(user)} has left.`),
  ];
  last.current = { users: now, text: callHere.value && (changes.join(" ") || last.current.text) };
  const lines = [
    { connecting: "Connecting.", connected: "You are in the call.", reconnecting: "Reconnecting." }[phase.value],
    tracks.value.microphone
      ? "Your microphone is on."
      : isOn("microphone")
      ? "Your microphone starts."
      : "You are muted.",
    sharing.value && `${nameOf(sharing.value)} shares a screen.`,
    isUnanswered.value && statusText(),
    last.current.text,
  ];
  return h(
    "div",
    { class: "unseen", "aria-live": "polite" },
    callHere.value && lines.map((line) => h("p", null, line)),
  );
}
