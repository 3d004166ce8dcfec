// The menu of microphones, speakers and cameras.

import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { Check } from "../ui/form.js";
import { openPopover } from "../ui/popover.js";
import { chosen } from "./chosen.js";
import { callDevices } from "./devices.js";
import { chime, watchLevel } from "./sounds.js";
/** @import { Devices } from "./devices.js" */

const KINDS = /** @type {const} */ ([
  ["microphone", "audioinput", t("Microphone")],
  ["speaker", "audiooutput", t("Speaker|device")],
  ["camera", "videoinput", t("Camera")],
]);
const BARS = 7;

/** @param {{ track: MediaStreamTrack }} props */
function Level({ track }) {
  const [lit, setLit] = useState(0);
  useEffect(() => watchLevel(track, (level) => setLit(Math.round(level * BARS))), [track]);
  const bars = Array.from({ length: BARS }, (_, at) => h("i", { class: at < lit ? "on" : null }));
  return h("span", { class: "level", "aria-hidden": true }, bars);
}

/** @param {{ devices: Devices }} props */
export function DeviceList({ devices }) {
  const tracks = devices.tracks.value;
  const [all, setAll] = useState(/** @type {MediaDeviceInfo[]} */ ([]));
  useEffect(() => {
    const list = () => navigator.mediaDevices?.enumerateDevices().then(setAll);
    list();
    navigator.mediaDevices?.addEventListener("devicechange", list);
    return () => navigator.mediaDevices?.removeEventListener("devicechange", list);
  }, [tracks]);
  return KINDS.map(([name, kind, title]) => {
    // A browser names its devices only after the user has allowed one of their kind.
    const found = all.filter((device) => device.kind === kind && device.label);
    const track = name === "speaker" ? null : tracks[name];
    const wanted = track?.getSettings().deviceId ?? chosen.value[name];
    const current = found.find(({ deviceId }) => deviceId === wanted) ?? found[0];
    const none = name === "speaker" ? t("The system chooses the speaker.") : t("Turn it on once, to choose one.");
    return h(
      "fieldset",
      null,
      h("legend", { class: "label" }, title),
      name === "microphone" && track && h(Level, { track }),
      name === "speaker" &&
        h("button", { type: "button", class: "link", onClick: () => chime("ring") }, t("Play a sound")),
      found.map((device) =>
        h(Check, {
          type: "radio",
          name,
          label: device.label,
          checked: device === current,
          onChange: () => devices.choose(name, device.deviceId),
        })
      ),
      !found.length && h("p", { class: "meta" }, none),
    );
  });
}

/** @param {Event} event */
export const openDeviceMenu = ({ currentTarget }) =>
  openPopover(/** @type {Element} */ (currentTarget), {
    label: t("Devices"),
    class: "call-devices",
    testid: "call-devices",
  }, () => h(DeviceList, { devices: callDevices }));
