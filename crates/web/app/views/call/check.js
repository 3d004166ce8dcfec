// The dialog that tries the microphone, the speaker and the camera before a call. It sends nothing.

import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { calls } from "../../store/calls.js";
import { endCaptures } from "../../store/captures.js";
import { channelPath, go, openChannel } from "../../store/router.js";
import { me } from "../../store/session.js";
import { Avatar } from "../ui/avatar.js";
import { openDialog } from "../ui/dialog.js";
import { ErrorNote } from "../ui/form.js";
import { holdAudio } from "./audio.js";
import { CameraButton, MuteButton } from "./controls.js";
import { DeviceList } from "./device-menu.js";
import { Devices } from "./devices.js";
import { joinCall } from "./entrance.js";
import { adviceFor } from "./problems.js";
import { Mirror } from "./video.js";

/** The devices close with the dialog, and when the tab is hidden. */
function useDevices() {
  const [devices] = useState(() => new Devices("check"));
  useEffect(() => {
    const release = holdAudio();
    const closeIfHidden = () => document.hidden && devices.closeAll();
    document.addEventListener("visibilitychange", closeIfHidden);
    // On an iPhone, a second capture silences the first.
    endCaptures();
    devices.turnOn("microphone");

    return () => {
      document.removeEventListener("visibilitychange", closeIfHidden);
      devices.closeAll();
      release();
    };
  }, []);
  return devices;
}

/** @param {{ channel: string, close: () => void }} props */
function DeviceCheck({ channel: key, close }) {
  const devices = useDevices();
  const { camera } = devices.tracks.value;
  const failure = devices.failure.value;
  const id = calls.get(key)?.id;
  const join = () => {
    const entry = { microphone: devices.isOn("microphone"), camera: devices.isOn("camera") };
    close();
    if (openChannel() !== key) go(channelPath(key));
    joinCall(key, id, entry);
  };

  return [
    h("p", { class: "muted" }, t("Nobody sees or hears you yet. You join with the devices that are on here.")),
    h("div", { class: "camera" }, camera ? h(Mirror, { track: camera }) : h(Avatar, { handle: me() })),
    h("div", { class: "call-controls" }, h(MuteButton, { devices }), h(CameraButton, { devices })),
    failure && h(ErrorNote, null, adviceFor(failure.source, failure.name)),
    h("div", { class: "call-devices box" }, h(DeviceList, { devices })),
    h(
      "div",
      { class: "buttons" },
      h("button", { type: "button", class: "button", onClick: close }, t("Cancel")),
      h(
        "button",
        { type: "button", class: "button primary", onClick: join },
        icon("call"),
        id ? t("Join the call") : t("Start a call"),
      ),
    ),
  ];
}

/** @param {string} key */
export const openCheck = (key) =>
  openDialog(
    { title: t("Device check"), testid: "call-check", class: "call-check" },
    (close) => h(DeviceCheck, { channel: key, close }),
  );
