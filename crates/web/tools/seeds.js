// For unit tests: runs with random steps. `SEED=7` runs one seed, `SEEDS=500` more.

import { env } from "node:process";

export function randomOf(seed) {
  let state = Math.imul(seed, 2654435761) || 1;
  return (below) => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % below;
  };
}

export async function eachSeed(count, run) {
  const seeds = env.SEED ? [Number(env.SEED)] : Array.from({ length: Number(env.SEEDS ?? count) }, (_, at) => at + 1);
  for (const seed of seeds) {
    await run(seed).catch((cause) => {
      throw new Error(`SEED=${seed}: ${cause.message.slice(0, 200)}`, { cause });
    });
  }
}
