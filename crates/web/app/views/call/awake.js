// Keeps the screen on. A phone that falls asleep stops its microphone.

/** Returns the function that ends it. The browser also ends it when the tab is hidden. */
export function holdScreen() {
  // A browser may refuse, for example to save the battery. The call goes on without the lock.
  const asked = navigator.wakeLock?.request("screen").catch(() => null);
  return () => void asked?.then((lock) => lock?.release());
}
