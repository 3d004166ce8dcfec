// One recording: the microphone, its loudness over time, and the playback before it is sent.

import { t } from "../../../lib/language.js";
import { signal } from "../../../lib/signal.js";
import { holdAudio, wakeAudio } from "../../call/audio.js";
import { openChosen } from "../../call/chosen.js";
import { watchLevel } from "../../call/sounds.js";
import { voiceName } from "../../files/voice-name.js";

const SECONDS_MAX = 300;
const TICK_MS = 100;
/** AAC comes first, because every phone plays it. */
const TYPES = ["audio/mp4;codecs=mp4a.40.2", "audio/webm;codecs=opus", "audio/ogg;codecs=opus", "audio/mp4"];
/** @type {Record<string, string>} */
const REASONS = {
  NotAllowedError: t("Your browser does not allow the microphone here. Allow it in the settings of this site."),
  NotFoundError: t("This device has no microphone."),
};

export class Recording {
  state = signal(/** @type {"asking" | "recording" | "stopped" | "playing"} */ ("asking"));
  /** The recorded time, or the played time. */
  seconds = signal(0);
  /** From 0 to 1, for each tick. @type {number[]} */
  levels = [];
  length = 0;
  #microphone = new AbortController();
  #releaseAudio = holdAudio();
  /** @type {MediaRecorder | undefined} */
  #recorder;
  /** @type {Promise<File> | undefined} */
  #file;
  /** @type {AudioBufferSourceNode | undefined} */
  #player;
  /** @type {number | undefined} */
  #timer;
  #isClosed = false;

  /** Resolves when the browser has answered. It throws a sentence for the user. */
  async start() {
    const { signal } = this.#microphone;
    const opening = openChosen("microphone", { purpose: "recording", signal, onEnd: () => this.stop() });
    const track = await opening.catch(({ name }) => {
      throw new Error(REASONS[name] ?? t("The microphone does not start. Another program may be using it."));
    });
    if (!track || signal.aborted) return;

    try {
      this.#record(track);
    } catch {
      this.stop();
      throw new Error(t("This browser cannot record sound."));
    }
  }

  /** @param {MediaStreamTrack} track */
  #record(track) {
    const mimeType = TYPES.find((type) => MediaRecorder.isTypeSupported(type));
    const recorder = this.#recorder = new MediaRecorder(new MediaStream([track]), {
      mimeType,
      audioBitsPerSecond: 64_000,
    });
    const stopWatching = watchLevel(track, (level) => this.levels.push(level));
    this.#microphone.signal.addEventListener("abort", stopWatching);

    /** @type {Blob[]} */
    const parts = [];
    recorder.ondataavailable = ({ data }) => parts.push(data);
    // It also stops when the microphone is unplugged.
    this.#file = new Promise((resolve) => {
      recorder.onstop = () => {
        this.#microphone.abort();
        this.#enter("stopped");
        const [type] = (parts[0]?.type || mimeType || "audio/webm").split(";");
        resolve(new File(parts, voiceName(this.length, type), { type }));
      };
    });
    recorder.start();
    this.#enter("recording", (seconds) => {
      this.length = seconds;
      if (seconds >= SECONDS_MAX) this.stop();
    });
  }

  /** @param {"recording" | "stopped" | "playing"} state @param {(seconds: number) => void} [tick] */
  #enter(state, tick) {
    const begun = performance.now();
    clearInterval(this.#timer);
    this.state.value = state;
    this.seconds.value = tick ? 0 : this.length;
    if (tick) this.#timer = setInterval(() => tick(this.seconds.value = (performance.now() - begun) / 1_000), TICK_MS);
  }

  /** Ends the recording or the playback, and gives the file if there is one. */
  stop() {
    if (this.#recorder?.state === "recording") this.#recorder.stop();
    this.#microphone.abort();
    this.#player?.stop();
    return this.#file;
  }

  /** The content security policy allows no `blob:` address, so no `audio` element can play it. */
  async play() {
    const audio = wakeAudio();
    const buffer = await audio.decodeAudioData(await (await this.#file ?? new Blob()).arrayBuffer());
    if (this.#isClosed || this.#player) return;
    this.#player = Object.assign(audio.createBufferSource(), { buffer });
    this.#player.connect(audio.destination);
    this.#player.onended = () => {
      this.#player = undefined;
      this.#enter("stopped");
    };
    this.#player.start();
    this.#enter("playing", () => {});
  }

  /** Gives the file if there is one. */
  close() {
    const file = this.stop();
    this.#isClosed = true;
    clearInterval(this.#timer);
    this.#releaseAudio();
    return file;
  }
}
