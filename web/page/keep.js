// Browser storage for drafts, pending messages, read positions and settings. The page also works without it.

const PREFIX = "lockstep:";

export function read(name, fallback) {
  try {
    const text = localStorage.getItem(PREFIX + name);
    return text === null ? fallback : JSON.parse(text);
  } catch {
    return fallback;
  }
}

// Writes a value; undefined removes it.
export function write(name, value) {
  try {
    if (value === undefined) localStorage.removeItem(PREFIX + name);
    else localStorage.setItem(PREFIX + name, JSON.stringify(value));
  } catch {
    // The storage is full or disabled.
  }
}

export function removeAll(start) {
  try {
    Object.keys(localStorage).filter((name) => name.startsWith(PREFIX + start)).forEach((name) => localStorage.removeItem(name));
  } catch {
    // The storage is disabled.
  }
}

// A new idempotency key: a UUID of version 7. `crypto.randomUUID` is missing on plain HTTP.
export function newKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  const now = Date.now();
  for (let i = 0; i < 6; i += 1) bytes[i] = Math.floor(now / 2 ** (8 * (5 - i))) % 256;
  bytes[6] = (bytes[6] & 0x0f) | 0x70;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  const hex = [...bytes].map((byte) => byte.toString(16).padStart(2, "0")).join("");
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
}
