// The bars that picture a voice message.

import { contentPath } from "./describe.js";
import { readPart } from "./part.js";
/** @import { Attached } from "./describe.js" */

export const BARS = 28;
/** Decoded sound takes 23 MB a minute. A larger file keeps even bars. */
const BYTES_MAX = 2_000_000;
const SAMPLES_A_SECOND = 8_000;

/** The loudness of each bar, from 0 to 1. @param {Float32Array} samples */
function levelsIn(samples) {
  const length = Math.ceil(samples.length / BARS);
  const loudness = Array.from(
    { length: BARS },
    (_, bar) => Math.sqrt(samples.subarray(bar * length, (bar + 1) * length).reduce((sum, one) => sum + one * one, 0)),
  );
  const loudest = Math.max(...loudness);
  return loudness.map((one) => loudest ? one / loudest : 0);
}

/** Call it only for a file that the user plays: a small file can hold hours of silence. @param {Attached} file */
export async function readLevels({ id, size }) {
  if (size > BYTES_MAX) return [];
  const { bytes } = await readPart(contentPath(id), 0, size);
  const sound = await new OfflineAudioContext(1, 1, SAMPLES_A_SECOND).decodeAudioData(bytes.buffer);
  return levelsIn(sound.getChannelData(0));
}

/** The path of the bars from `first` up to `end`. @param {number[]} levels @param {number} first @param {number} end */
export const barsPath = (levels, first, end) =>
  Array.from({ length: end - first }, (_, at) => {
    const height = 4 + Math.round(9 * (levels[first + at] ?? 0.1)) * 2;
    return `M${3 + 6 * (first + at)} ${14 - height / 2}v${height}`;
  }).join("");
