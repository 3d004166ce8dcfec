// Reads a part of a file.

import { fetchHere } from "../../api/client.js";

const READ_MS = 30_000;

/**
 * Gives the bytes from `start` up to `end`, and their type. It never reads more, also if a proxy ignores the range.
 * @param {string} path @param {number} start @param {number} end @param {AbortSignal} [signal]
 */
export async function readPart(path, start, end, signal) {
  const bytes = new Uint8Array(end - start);
  if (!bytes.length) return { bytes, type: "" };
  const signals = [AbortSignal.timeout(READ_MS), ...signal ? [signal] : []];
  const headers = { Range: `bytes=${start}-${end - 1}` };
  const response = await fetchHere(path, { headers, signal: AbortSignal.any(signals) });
  const reader = response.body?.getReader();
  try {
    if (!reader || !(start ? response.status === 206 : response.ok)) throw new Error(`HTTP ${response.status}`);
    let length = 0;
    while (length < bytes.length) {
      const { value } = await reader.read();
      if (!value) break;
      bytes.set(value.subarray(0, bytes.length - length), length);
      length += value.length;
    }
    return { bytes: bytes.subarray(0, length), type: response.headers.get("Content-Type") };
  } finally {
    reader?.cancel().catch(() => {});
  }
}
