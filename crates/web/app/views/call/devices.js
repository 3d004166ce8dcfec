// The microphone, the camera, the screen and the speaker. Only a click turns one on, and they outlast a connection.

import { effect, signal, Table } from "../../lib/signal.js";
import { chosen, openChosen } from "./chosen.js";
/** @import { Source } from "./connection.js" */

/** @type {Record<Source, MediaStreamTrack | null>} */
const NONE = { microphone: null, camera: null, screen: null };

/** What the others get. */
export const tracks = signal(NONE);
/** A device that did not start, with the name of the browser's error. */
export const failure = signal(/** @type {{ source: Source, name: string } | null} */ (null));

/** A muted microphone stays open, so that the first word after the click is heard. @type {MediaStreamTrack | null} */
let mutedTrack = null;
/** The devices that are starting. A later wish makes the browser's answer worthless. @type {Table<symbol>} */
const starting = new Table();

/** @param {Source} source */
function capture(source) {
  const { mediaDevices: devices } = navigator;
  if (!devices) throw new DOMException("", "InsecureError");

  if (source === "microphone") return openChosen(source, { echoCancellation: true, noiseSuppression: true });
  if (source === "camera") return openChosen(source, { width: 1280, height: 720, frameRate: 24 });
  return devices.getDisplayMedia({ video: { width: { max: 1920 }, height: { max: 1200 }, frameRate: 15 } });
}

/** @param {Source} source @param {MediaStreamTrack | null} track */
function put(source, track) {
  starting.delete(source);
  const old = tracks.peek()[source];
  if (old !== mutedTrack) old?.stop();
  tracks.value = { ...tracks.peek(), [source]: track };
}

/** @param {Source} source */
export function turnOff(source) {
  const track = tracks.peek()[source];
  if (source === "microphone" && track) mutedTrack = Object.assign(track, { enabled: false });
  put(source, null);
}

/** Also replaces a device that is on. @param {Source} source */
export async function turnOn(source) {
  if (source === "microphone" && mutedTrack?.readyState === "live") {
    put(source, Object.assign(mutedTrack, { enabled: true }));
    return void (mutedTrack = null);
  }
  const wish = Symbol();
  starting.set(source, wish);
  try {
    const [track] = (await capture(source)).getTracks();
    if (wish !== starting.get(source)) return track.stop();
    if (source === "screen") track.contentHint = "detail";
    track.onended = () => {
      if (tracks.peek()[source] !== track) return;
      put(source, null);
      if (source !== "screen") failure.value = { source, name: "NotFoundError" };
    };
    failure.value = null;
    put(source, track);
  } catch (error) {
    const { name } = /** @type {Error} */ (error);
    const isCancelled = source === "screen" && name === "NotAllowedError" && !/system/i.test(String(error));
    if (wish !== starting.get(source)) return;
    starting.delete(source);
    if (!isCancelled) failure.value = { source, name };
  }
}

/** Whether the device is on, or about to be. @param {Source} source */
export const isOn = (source) => Boolean(tracks.value[source] || starting.get(source));

/** @param {Source} source */
export const toggle = (source) => isOn(source) ? turnOff(source) : turnOn(source);

function closeMuted() {
  mutedTrack?.stop();
  mutedTrack = null;
}

export function turnAllOff() {
  closeMuted();
  for (const source of /** @type {Source[]} */ (Object.keys(NONE))) put(source, null);
  failure.value = null;
}

/** @param {Source | "speaker"} kind @param {string} id */
export function choose(kind, id) {
  chosen.value = { ...chosen.value, [kind]: id };
  if (kind === "microphone") closeMuted();
  if (kind === "speaker" || !isOn(kind)) return;

  // Phones open only one device of a kind.
  put(kind, null);
  turnOn(kind);
}

/** Plays a stream on the chosen speaker. Returns the function that ends it. @param {MediaStream} stream */
export function play(stream) {
  const audio = new Audio();
  audio.srcObject = stream;
  // A speaker that is gone leaves the default one.
  const stop = effect(() => void (chosen.value.speaker && audio.setSinkId?.(chosen.value.speaker).catch(() => {})));
  audio.play().catch(() => {}); // A ring can come before the user's first click.
  return () => {
    stop();
    audio.srcObject = null;
  };
}
