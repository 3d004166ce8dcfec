// One WebRTC connection to a call's server. It is never negotiated again: after any failure, the web app makes a new one.

import { signal } from "../../lib/signal.js";
/** @import { CallAnswer } from "../../api/types.js" */
/** @import { Source } from "../../store/captures.js" */

/** @typedef {Record<Source, boolean> & { view: string, hang_up?: boolean }} Signalling */
/** @typedef {{ user: string, microphone: boolean, camera: boolean, weak: boolean }} Person */
/** @typedef {{ screen: boolean, cameras: (string | null)[], paused: boolean }} Slots */
/** @typedef {{ people: Person[], sharing: string | null }} Present */
/**
 * @typedef {{ type: "people" } & Present | { type: "speaking", users: string[] } | { type: "slots" } & Slots |
 *   { type: "end", reason: string } | { type: "beat" }} Notice
 */

/** @type {Slots} */
export const NO_SLOTS = { screen: false, cameras: [], paused: false };

const VOICE_SLOTS = 4;
const CAMERA_SLOTS = 8;
/** The server sends a beat this often. */
const BEAT_MS = 250;
const SILENCE_MS = 1_750;
const HANG_UP_MS = 1_000;

/** The rates are also in `crates/media/src/video.rs`. */
const CAMERA_LAYERS = [
  { rid: "0", scaleResolutionDownBy: 4, maxBitrate: 120_000, maxFramerate: 15 },
  { rid: "1", scaleResolutionDownBy: 2, maxBitrate: 400_000 },
  { rid: "2", scaleResolutionDownBy: 1, maxBitrate: 1_200_000 },
];
const SCREEN_LAYERS = [
  { rid: "0", scaleResolutionDownBy: 1, maxBitrate: 200_000, maxFramerate: 3 },
  { rid: "1", scaleResolutionDownBy: 1, maxBitrate: 1_200_000 },
];
/** In the order of preference. All others would only lengthen the offer. */
const CODECS = ["audio/red", "audio/opus", "video/vp8", "video/rtx"];

/** A browser makes three layers only of a large video, and would drop the best one. @param {RTCRtpSender} sender */
async function fitLayers(sender) {
  const { width = 0, height = 0 } = sender.track?.getSettings() ?? {};
  const count = width * height >= 960 * 540 ? 3 : width * height >= 480 * 270 ? 2 : 1;
  const parameters = sender.getParameters();
  parameters.encodings.forEach((layer, at) =>
    Object.assign(layer, { active: at < count, scaleResolutionDownBy: 2 ** Math.max(0, count - 1 - at) })
  );
  await sender.setParameters(parameters);
}

export class Connection {
  #peer = new RTCPeerConnection({ bundlePolicy: "max-bundle" });
  #channel = this.#peer.createDataChannel("", { negotiated: true, id: 0 });
  /** By the wall clock, which also runs while the computer sleeps. */
  heardAt = 0;
  #bytes = 0;
  #isClosed = false;
  /** @type {RTCSessionDescriptionInit | undefined} */
  #offer;
  /** @type {(reason: string) => void} */
  #end = () => {};
  /** Resolves with "silent", "closed", or the server's reason. @type {Promise<string>} */
  ended = new Promise((resolve) => this.#end = resolve);

  // The server's last notices.
  present = signal(/** @type {Present | null} */ (null));
  speaking = signal(/** @type {string[]} */ ([]));
  slots = signal(NO_SLOTS);

  constructor() {
    this.senders = {
      microphone: this.#add("audio", { direction: "sendonly" }).sender,
      camera: this.#add("video", { direction: "sendonly", sendEncodings: CAMERA_LAYERS }).sender,
      screen: this.#add("video", { direction: "sendonly", sendEncodings: SCREEN_LAYERS }).sender,
    };
    this.voices = Array.from({ length: VOICE_SLOTS }, () => this.#addSlot("audio"));
    this.screen = this.#addSlot("video");
    this.cameras = Array.from({ length: CAMERA_SLOTS }, () => this.#addSlot("video"));
    this.#channel.onmessage = ({ data }) => this.#hear(JSON.parse(data));
  }

  /** @param {Notice} notice */
  #hear(notice) {
    this.heardAt = Date.now();
    if (notice.type === "people") this.present.value = notice;
    if (notice.type === "speaking") this.speaking.value = notice.users;
    if (notice.type === "slots") this.slots.value = notice;
    if (notice.type === "end") this.#end(notice.reason);
  }

  /** @param {"audio" | "video"} kind @param {RTCRtpTransceiverInit} options */
  #add(kind, options) {
    const transceiver = this.#peer.addTransceiver(kind, options);
    const known = RTCRtpReceiver.getCapabilities(kind)?.codecs ?? [];
    const codecs = CODECS.flatMap((name) => known.filter(({ mimeType }) => mimeType.toLowerCase() === name));
    transceiver.setCodecPreferences?.(codecs);
    return transceiver;
  }

  /** @param {"audio" | "video"} kind */
  #addSlot(kind) {
    return new MediaStream([this.#add(kind, { direction: "recvonly" }).receiver.track]);
  }

  async offer() {
    this.#offer = await this.#peer.createOffer();
    return this.#offer.sdp ?? "";
  }

  /** @param {RTCIceServer[]} iceServers */
  #addRelays(iceServers) {
    try {
      this.#peer.setConfiguration({ ...this.#peer.getConfiguration(), iceServers });
    } catch {
      // This browser refuses an address. The direct ways may still work.
    }
  }

  /** Resolves with whether the connection has opened in time. @param {CallAnswer} answer @param {number} waitMs */
  async accept({ answer: sdp, ice_servers: relays }, waitMs) {
    // The browser looks for its ways at `setLocalDescription`, so it must know the TURN servers before.
    if (relays?.length) this.#addRelays(relays);
    await this.#peer.setLocalDescription(this.#offer);
    await this.#peer.setRemoteDescription({ type: "answer", sdp });

    const isOpen = await new Promise((resolve) => {
      this.#channel.onopen = () => resolve(true);
      this.ended.then(() => resolve(false));
      setTimeout(resolve, waitMs, false);
    });
    if (isOpen) this.#watch();
    return isOpen;
  }

  /** One lost beat holds the later ones back, so other packets count, too. */
  #watch() {
    this.heardAt = Date.now();
    const timer = setInterval(async () => {
      if (Date.now() - this.heardAt < 1.5 * BEAT_MS) return void (this.#bytes = 0);
      let bytes = 1;
      for (const one of (await this.#peer.getStats()).values()) {
        if (one.type === "candidate-pair") bytes += one.bytesReceived ?? 0;
      }
      if (this.#bytes && bytes > this.#bytes) this.heardAt = Date.now();
      else if (this.#bytes && Date.now() - this.heardAt > SILENCE_MS) this.#end("silent");
      this.#bytes = bytes;
    }, BEAT_MS);
    this.ended.then(() => clearInterval(timer));
  }

  /** @param {Record<Source, MediaStreamTrack | null>} tracks @param {string} view */
  update(tracks, view) {
    if (this.#isClosed || this.#channel.readyState !== "open") return;
    this.#send({ microphone: !!tracks.microphone, camera: !!tracks.camera, screen: !!tracks.screen, view });
    for (const source of /** @type {Source[]} */ (Object.keys(tracks))) {
      const sender = this.senders[source];
      const isNewCamera = source === "camera" && tracks.camera && sender.track !== tracks.camera;
      // Also without a change, because an earlier replacement may still be under way.
      sender.replaceTrack(tracks[source]).then(() => isNewCamera ? fitLayers(sender) : null)
        .catch(console.error);
    }
  }

  /** @param {Partial<Signalling>} signalling */
  #send(signalling) {
    if (!this.#isClosed && this.#channel.readyState === "open") this.#channel.send(JSON.stringify(signalling));
  }

  hangUp() {
    this.#send({ hang_up: true });
    this.close(HANG_UP_MS);
  }

  /** @param {number} afterMs the time for a last message */
  close(afterMs = 0) {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#end("closed");
    this.#channel.onmessage = null;
    setTimeout(() => this.#peer.close(), afterMs);
  }
}
