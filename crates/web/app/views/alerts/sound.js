// The sound of a ring. It is harsher than that of a call, and uses the default speaker, because a headset may lie aside.

const NOTES_HZ = [988, 740, 988, 740, 988, 740];
const NOTE_S = 0.2;
const GESTURES = ["click", "keyup"];

/** @type {AudioContext | undefined} */
let context;
let playing = 0;

/** A running context would keep the speaker awake. */
function rest() {
  if (!playing) context?.suspend();
}

/** Safari lets a context sound only if a gesture has started that very context. Returns the function that gives up. */
export function unlockSound() {
  const end = () => GESTURES.forEach((type) => removeEventListener(type, unlock, { capture: true }));
  const unlock = () => {
    context ??= new AudioContext();
    context.resume().then(end).then(rest, () => {});
  };
  GESTURES.forEach((type) => addEventListener(type, unlock, { capture: true }));
  return end;
}

/** A browser stays silent until the user has used the page. */
export function playRing() {
  context ??= new AudioContext();
  const note = new OscillatorNode(context, { type: "triangle" });
  const volume = new GainNode(context, { gain: 0 });
  const start = context.currentTime;
  const length = NOTES_HZ.length * NOTE_S;

  NOTES_HZ.forEach((frequency, index) => note.frequency.setValueAtTime(frequency, start + index * NOTE_S));
  volume.gain.setTargetAtTime(0.5, start, 0.005).setTargetAtTime(0, start + length, 0.02);
  note.connect(volume).connect(context.destination);
  note.start();
  playing += 1;
  context.resume().catch(() => {});

  // The clock of a blocked context stands still, so its notes would pile up.
  setTimeout(() => {
    note.stop();
    volume.disconnect();
    playing -= 1;
    rest();
  }, (length + 1) * 1_000);
}
