// The sound of a ring. It is harsher than that of a call, and uses the default speaker, because a headset may lie aside.

const NOTES_HZ = [988, 740, 988, 740, 988, 740];
const NOTE_S = 0.2;

/** A browser stays silent until the user has used the page. */
export function playRing() {
  const context = new AudioContext();
  const note = new OscillatorNode(context, { type: "triangle" });
  const volume = new GainNode(context, { gain: 0 });
  const length = NOTES_HZ.length * NOTE_S;

  NOTES_HZ.forEach((frequency, index) => note.frequency.setValueAtTime(frequency, index * NOTE_S));
  volume.gain.setTargetAtTime(0.5, 0, 0.005).setTargetAtTime(0, length, 0.02);
  note.connect(volume).connect(context.destination);
  note.start();
  setTimeout(() => context.close(), (length + 1) * 1_000);
}
