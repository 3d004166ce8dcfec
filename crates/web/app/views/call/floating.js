// The floating window: the browser's picture-in-picture of one video, which lasts as long as the stay.

import { t } from "../../lib/language.js";
import { effect, signal } from "../../lib/signal.js";
import { notify } from "../../store/notice.js";
import { me } from "../../store/session.js";
import { callDevices } from "./devices.js";
import { featured, people, sharing } from "./roster.js";

export const isFloating = signal(false);
/** The video, once it has a picture. A browser opens the window only for such a one. */
export const floatable = signal(/** @type {HTMLVideoElement | null} */ (null));

function closeWindow() {
  if (isFloating.peek()) document.exitPictureInPicture().catch(() => {}); // The user has just closed it.
  isFloating.value = false;
}

/** Call it inside a click. */
export function toggleFloating() {
  if (isFloating.peek()) return closeWindow();
  floatable.peek()?.requestPictureInPicture().catch(() => notify(t("The floating window did not open. Try again.")));
}

/** @param {HTMLVideoElement} video */
function clear(video) {
  closeWindow();
  floatable.value = null;
  video.srcObject = null;
}

/** The window stays through a reconnection, because only a click could open it again. @param {HTMLVideoElement} video */
function feed(video) {
  const stream = featured.value?.stream;
  const isExpected = people.value.some(({ user, camera }) => user !== me() && (camera || user === sharing.value));
  if (!stream && !isExpected) return clear(video);
  if (!stream || video.srcObject === stream) return;

  video.srcObject = stream;
  video.play().catch(() => {}); // Another stream has interrupted it.
}

/** Each browser knows only some parts of the media session, and throws for the others. @param {(session: any) => unknown} work */
async function updateBrowser(work) {
  try {
    await work(navigator.mediaSession);
  } catch {
    // The window then lacks that button.
  }
}

/** Gives the window its buttons. Returns the function that removes them. @param {() => void} leave */
function offerButtons(leave) {
  const actions = Object.entries({
    togglemicrophone: () => callDevices.toggle("microphone"),
    togglecamera: () => callDevices.toggle("camera"),
    hangup: leave,
  });
  for (const [name, run] of actions) updateBrowser((session) => session.setActionHandler(name, run));
  const stop = effect(() => {
    updateBrowser((session) => session.setMicrophoneActive(callDevices.isOn("microphone")));
    updateBrowser((session) => session.setCameraActive(callDevices.isOn("camera")));
  });

  return () => {
    stop();
    for (const [name] of actions) updateBrowser((session) => session.setActionHandler(name, null));
  };
}

/** Returns the function that ends it. @param {() => void} leave */
export function offerFloating(leave) {
  if (!document.pictureInPictureEnabled) return () => {};

  const video = Object.assign(document.createElement("video"), { className: "call-floating", muted: true });
  video.playsInline = true;
  video.setAttribute("aria-hidden", "true");
  video.addEventListener("loadedmetadata", () => floatable.value = video);
  video.addEventListener("enterpictureinpicture", () => isFloating.value = true);
  video.addEventListener("leavepictureinpicture", () => {
    isFloating.value = false;
    video.play().catch(() => {}); // The window's own button pauses the video.
  });
  document.body.append(video);

  const stops = [effect(() => feed(video)), offerButtons(leave)];
  return () => {
    stops.forEach((stop) => stop());
    clear(video);
    video.remove();
  };
}
