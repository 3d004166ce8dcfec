// The one audio context of calls and voice messages. It runs only while it is used, which saves a battery.

/** @type {AudioContext | undefined} */
let context;
let users = 0;

/** Safari allows sound only from inside a click. So call this there, before any `await` or `import()`. */
export function wakeAudio() {
  context ??= new AudioContext();
  // The promise of a blocked context stays open.
  context.resume().catch(() => {});
  return context;
}

/** Keeps the context running. Call the result once, at the end. */
export function holdAudio() {
  users += 1;
  return () => {
    users -= 1;
    if (!users) context?.suspend().catch(() => {});
  };
}
