// The microphone, the camera and the screen of a call, or of the check before it. They outlast a connection.

import { signal, Table } from "../../lib/signal.js";
import { capture, isSilenced, setMuted } from "../../store/captures.js";
import { chosen, openChosen } from "./chosen.js";
/** @import { Owner, Purpose, Source } from "../../store/captures.js" */

/** @type {Record<Source, MediaStreamTrack | null>} */
const NONE = { microphone: null, camera: null, screen: null };

/** @param {Source} source @param {Owner} owner */
function open(source, owner) {
  if (source === "microphone") return openChosen(source, owner, { echoCancellation: true, noiseSuppression: true });
  if (source === "camera") return openChosen(source, owner, { width: 1280, height: 720, frameRate: 24 });
  return capture(source, owner, { width: { max: 1920 }, height: { max: 1200 }, frameRate: 15 });
}

export class Devices {
  /** The tracks that are on. */
  tracks = signal(NONE);
  /** A device that did not start, with the name of the browser's error. */
  failure = signal(/** @type {{ source: Source, name: string } | null} */ (null));
  /** By source. A device without a track is starting. @type {Table<{ stop: AbortController, track?: MediaStreamTrack }>} */
  #open = new Table();
  #purpose;

  /** @param {Purpose} purpose */
  constructor(purpose) {
    this.#purpose = purpose;
  }

  /** Whether the device is on, or about to be. @param {Source} source */
  isOn(source) {
    const device = this.#open.get(source);
    return Boolean(this.tracks.value[source] || (device && !device.track));
  }

  /** Whether the microphone is on, but the system has muted it. */
  isSilenced() {
    return isSilenced(this.tracks.value.microphone);
  }

  /** The tracks for the others, to whom a silenced microphone is a muted one. */
  sent() {
    return this.isSilenced() ? { ...this.tracks.value, microphone: null } : this.tracks.value;
  }

  /** A muted microphone counts, too. */
  isAnyOpen() {
    return this.#open.keys().length > 0;
  }

  /** @param {Source} source */
  async turnOn(source) {
    const device = this.#open.peek(source);
    if (!device) return await this.#start(source);
    if (!device.track) return;

    setMuted(device.track, false);
    this.#put(source, device.track);
  }

  /** A muted microphone stays open, so that the first word after the next click is heard. @param {Source} source */
  turnOff(source) {
    const track = this.#open.peek(source)?.track;
    if (source !== "microphone" || !track) return this.#close(source);

    setMuted(track, true);
    this.#put(source, null);
  }

  /** @param {Source} source */
  toggle(source) {
    return this.isOn(source) ? this.turnOff(source) : this.turnOn(source);
  }

  closeAll() {
    for (const source of /** @type {Source[]} */ (Object.keys(NONE))) this.#close(source);
    this.failure.value = null;
  }

  /** @param {Source | "speaker"} kind @param {string} id */
  choose(kind, id) {
    chosen.value = { ...chosen.value, [kind]: id };
    if (kind === "speaker") return;

    // Phones open only one device of a kind.
    const wasOn = this.isOn(kind);
    this.#close(kind);
    if (wasOn) this.turnOn(kind);
  }

  /** @param {Source} source */
  async #start(source) {
    const stop = new AbortController();
    const onEnd = (/** @type {boolean} */ isLost) => {
      if (isLost && source !== "screen" && this.isOn(source)) this.failure.value = { source, name: "NotFoundError" };
      this.#close(source);
    };
    this.#open.set(source, { stop });

    try {
      const track = await open(source, { purpose: this.#purpose, signal: stop.signal, onEnd });
      if (!track || stop.signal.aborted) return;
      if (source === "screen") track.contentHint = "detail";
      if (this.failure.peek()?.source === source) this.failure.value = null;
      this.#open.set(source, { stop, track });
      this.#put(source, track);
    } catch (error) {
      if (stop.signal.aborted) return;
      const { name } = /** @type {Error} */ (error);
      const isCancelled = source === "screen" && name === "NotAllowedError" && !/system/i.test(String(error));
      this.#close(source);
      if (!isCancelled) this.failure.value = { source, name };
    }
  }

  /** @param {Source} source */
  #close(source) {
    this.#open.peek(source)?.stop.abort();
    this.#open.delete(source);
    this.#put(source, null);
  }

  /** @param {Source} source @param {MediaStreamTrack | null} track */
  #put(source, track) {
    this.tracks.value = { ...this.tracks.peek(), [source]: track };
  }
}

/** The others in the call get these. */
export const callDevices = new Devices("call");
