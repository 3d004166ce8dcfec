// The tones of a call, and the loudness of a microphone. The web app needs no sound file.

import { sleep } from "../../lib/time.js";
import { holdAudio, wakeAudio } from "./audio.js";
import { chosen } from "./chosen.js";
import { setSpeaker } from "./speaker.js";

const NOTES_HZ = {
  ring: [660, 880, 660, 880],
  calling: [440, 440],
  join: [523, 784],
  leave: [784, 523],
  lost: [392, 330, 262],
};
/** @typedef {keyof typeof NOTES_HZ} Tone */

const NOTE_S = 0.18;
const TONE_MS = 1_500;
/** A context that takes longer is blocked. Its tone is dropped, because it would mislead at a later click. */
const WAKE_MS = 500;
const REPEAT_MS = 2_500;
/** The server ends a ring after 45 s. A tab that has lost its connection would not learn it. */
const RING_MS = 45_000;
const LEVEL_MS = 100;

/** Resolves when the notes have faded. @param {Tone} tone @param {AudioNode} output */
function playNotes(tone, output) {
  const { context } = output;
  NOTES_HZ[tone].forEach((frequency, index) => {
    const at = context.currentTime + index * NOTE_S;
    const note = new OscillatorNode(context, { frequency });
    const volume = new GainNode(context, { gain: 0 });
    volume.gain.setTargetAtTime(tone === "ring" ? 0.2 : 0.1, at, 0.005);
    volume.gain.setTargetAtTime(0, at + NOTE_S / 3, NOTE_S / 4);
    note.connect(volume).connect(output);
    note.start(at);
    note.stop(at + 3 * NOTE_S);
  });
  return sleep(TONE_MS);
}

/** In most browsers, only an element can choose its speaker. @param {Tone} tone @param {AudioContext} context */
async function playOnSpeaker(tone, context) {
  if (!chosen.value.speaker) return await playNotes(tone, context.destination);

  const output = context.createMediaStreamDestination();
  const player = document.createElement("audio");
  player.srcObject = output.stream;
  setSpeaker(player);
  player.play().catch(() => {}); // The web app also shows all that a tone says.
  await playNotes(tone, output);
  player.srcObject = null;
}

/** A browser stays silent until the user has used the page. @param {Tone} tone */
export async function chime(tone) {
  const context = wakeAudio();
  const release = holdAudio();
  await Promise.race([context.resume().catch(() => {}), sleep(WAKE_MS)]);
  if (context.state === "running") await playOnSpeaker(tone, context);
  release();
}

/** Returns the function that ends it. @param {Tone} tone */
export function keepRinging(tone) {
  const until = Date.now() + RING_MS;
  const timer = setInterval(() => Date.now() < until && chime(tone), REPEAT_MS);
  chime(tone);
  return () => clearInterval(timer);
}

/** Calls `hear` with the loudness, from 0 to 1. Returns the function that ends it. @param {MediaStreamTrack} track @param {(level: number) => void} hear */
export function watchLevel(track, hear) {
  const context = wakeAudio();
  const analyser = new AnalyserNode(context);
  const samples = new Float32Array(analyser.fftSize);
  const input = context.createMediaStreamSource(new MediaStream([track]));
  input.connect(analyser);

  const release = holdAudio();
  const timer = setInterval(() => {
    analyser.getFloatTimeDomainData(samples);
    hear(Math.min(1, Math.sqrt(Math.max(...samples, 0))));
  }, LEVEL_MS);
  return () => {
    clearInterval(timer);
    input.disconnect();
    release();
  };
}
