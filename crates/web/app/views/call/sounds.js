// The ring, the sound for a test of the speaker, and the loudness of a microphone. The page needs no sound file.

import { play } from "./devices.js";

const NOTES_HZ = [660, 880, 660, 880];
const NOTE_S = 0.18;

/** Plays four notes on the chosen speaker. A browser stays silent until the user has used the page. */
export function chime() {
  const context = new AudioContext();
  const speaker = context.createMediaStreamDestination();
  NOTES_HZ.forEach((frequency, index) => {
    const at = context.currentTime + index * NOTE_S;
    const note = new OscillatorNode(context, { frequency });
    const volume = new GainNode(context, { gain: 0 });
    volume.gain.setTargetAtTime(0.2, at, 0.005).setTargetAtTime(0, at + NOTE_S / 3, NOTE_S / 4);
    note.connect(volume).connect(speaker);
    note.start(at);
  });
  const stop = play(speaker.stream);
  setTimeout(() => {
    stop();
    context.close();
  }, 1_500);
}

/** Calls `hear` with the loudness, from 0 to 1. Returns the function that ends it. @param {MediaStreamTrack} track @param {(level: number) => void} hear */
export function watchLevel(track, hear) {
  const context = new AudioContext();
  const analyser = new AnalyserNode(context);
  const samples = new Float32Array(analyser.fftSize);
  context.createMediaStreamSource(new MediaStream([track])).connect(analyser);
  const timer = setInterval(() => {
    analyser.getFloatTimeDomainData(samples);
    hear(Math.sqrt(Math.max(...samples, 0)));
  }, 100);
  return () => {
    clearInterval(timer);
    context.close();
  };
}
