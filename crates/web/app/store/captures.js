// The owner of every open microphone, camera and shared screen.
//
// Only this module asks the browser for one, so `captures` is complete, and the shell shows it on every screen.
// A capture ends with its owner's signal, with its device, with `endCaptures`, and with the page.
// A device that the browser grants after that end is closed at once.
//
// A call, a device check and a recording never run together, because an iPhone silences the earlier capture.

import { holdReload } from "../lib/reload.js";
import { signal } from "../lib/signal.js";

/** @typedef {"microphone" | "camera" | "screen"} Source */
/** @typedef {"call" | "check" | "recording"} Purpose */
/** @typedef {{ source: Source, purpose: Purpose, track: MediaStreamTrack }} Capture */
/**
 * `onEnd` reports an end that the signal has not caused. `isLost` means that the device or the browser has caused it.
 * @typedef {{ purpose: Purpose, signal: AbortSignal, onEnd: (isLost: boolean) => void }} Owner
 */

export const captures = signal(/** @type {Capture[]} */ ([]));

/** One for each capture, also while the browser still asks the user. @type {Set<(isLost: boolean) => void>} */
const ends = new Set();

/** For a change inside a track. */
const announce = () => void (captures.value = [...captures.peek()]);

/** Whether a switch, the system or a phone call has muted a microphone. The web app cannot undo that. @param {MediaStreamTrack | null} track */
export const isSilenced = (track) => captures.value.some((one) => one.track === track && one.track.muted);

/** @param {Source} source @param {MediaTrackConstraints} constraints */
function askBrowser(source, constraints) {
  const { mediaDevices } = navigator;
  if (!mediaDevices) throw new DOMException("", "InsecureError");
  if (source === "screen") return mediaDevices.getDisplayMedia({ video: constraints });
  return mediaDevices.getUserMedia(source === "camera" ? { video: constraints } : { audio: constraints });
}

/**
 * Gives the track, or null if the capture has ended meanwhile. It throws the browser's error.
 * @param {Source} source @param {Owner} owner @param {MediaTrackConstraints} constraints
 */
export async function capture(source, owner, constraints) {
  if (owner.signal.aborted) return null;

  /** @type {MediaStreamTrack | undefined} */
  let track;
  const release = holdReload();
  const close = () => {
    if (!ends.delete(end)) return;
    track?.stop();
    release();
    captures.value = captures.peek().filter((one) => one.track !== track);
  };
  const end = (/** @type {boolean} */ isLost) => {
    close();
    owner.onEnd(isLost);
  };
  ends.add(end);
  owner.signal.addEventListener("abort", close);

  try {
    [track] = (await askBrowser(source, constraints)).getTracks();
  } catch (error) {
    if (!ends.has(end)) return null;
    close();
    throw error;
  }

  if (!ends.has(end)) {
    track.stop();
    return null;
  }
  track.onended = () => end(true);
  if (source === "microphone") track.onmute = track.onunmute = announce;
  captures.value = [...captures.peek(), { source, purpose: owner.purpose, track }];
  return track;
}

/** A muted track gives silence. Its device stays open, and so it stays in the list. @param {MediaStreamTrack} track @param {boolean} isMuted */
export function setMuted(track, isMuted) {
  track.enabled = !isMuted;
  announce();
}

export function endCaptures() {
  for (const end of ends) end(false);
}

/** Work that must see the devices as they were, before the end of the page closes them. @type {Set<(event: Event) => void>} */
export const beforePageEnd = new Set();

addEventListener("pagehide", (event) => {
  for (const work of beforePageEnd) work(event);
  endCaptures();
});
