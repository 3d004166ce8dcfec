// The strip above every screen and dialog that shows each open microphone, camera and shared screen.
// It belongs to the first load, so that no failed download can hide it.

import { h, render } from "../../lib/dom.js";
import { during } from "../../lib/during.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { captures, endCaptures } from "../../store/captures.js";
import { sign } from "../call/signs.js";
/** @import { Capture } from "../../store/captures.js" */

const PURPOSES = { call: t("Call|noun"), check: t("Device check"), recording: t("Voice message") };

/** @param {Capture} capture */
function describe({ source, track }) {
  if (source === "camera") return { picture: sign("video"), words: t("Camera on") };
  if (source === "screen") return { picture: sign("screen"), words: t("Screen shared") };
  if (track.muted) return { picture: sign("muted"), words: t("Microphone muted by the system") };
  if (track.enabled) return { picture: icon("microphone"), words: t("Microphone on") };
  return { picture: sign("muted"), words: t("Microphone muted") };
}

function Strip() {
  const open = captures.value.map(describe);
  const purposes = new Set(captures.value.map(({ purpose }) => PURPOSES[purpose]));
  return [
    open.map(({ picture }) => picture),
    h("span", { class: "cut" }, [...open.map(({ words }) => words), ...purposes].join(" · ")),
    h("button", { type: "button", onClick: endCaptures }, t("Turn off|devices")),
  ];
}

/** A modal dialog makes all else inert, and only the newest popover lies above it. @param {HTMLElement} strip */
function raise(strip) {
  topLayer().append(strip);
  strip.togglePopover?.(true);
}

const topLayer = () => [...document.querySelectorAll("dialog[open]")].at(-1) ?? document.body;

function showStrip() {
  const strip = Object.assign(document.createElement("section"), { className: "captures", popover: "manual" });
  strip.setAttribute("aria-label", t("Devices in use"));
  strip.dataset.testid = "captures";
  render(h(Strip), strip);
  document.body.classList.add("has-captures");
  raise(strip);

  const dialogs = new MutationObserver(() => {
    if (strip.parentNode !== topLayer()) raise(strip);
  });
  const followFullScreen = () => {
    strip.classList.toggle("over-video", Boolean(document.fullscreenElement));
    raise(strip);
  };
  dialogs.observe(document.body, { childList: true });
  document.addEventListener("fullscreenchange", followFullScreen);

  return () => {
    dialogs.disconnect();
    document.removeEventListener("fullscreenchange", followFullScreen);
    document.body.classList.remove("has-captures");
    render(null, strip);
    strip.remove();
  };
}

export const showCaptures = () => during(() => captures.value.length, showStrip);
