// Spreads the drawing of many pieces over several frames.

import { useEffect, useState } from "../../lib/hooks.js";

/** One piece is added in each frame, however many texts grow. @type {Set<() => void>} */
const waiting = new Set();
let isPlanned = false;

function plan() {
  if (isPlanned || !waiting.size) return;
  isPlanned = true;
  requestAnimationFrame(() => {
    const [first] = waiting;
    isPlanned = false;
    waiting.delete(first);
    first?.();
    plan();
  });
}

/**
 * How many pieces to draw now. The number starts at 1, and rises to `total`.
 * @param {number} total
 */
export function useGrowing(total) {
  const [count, setCount] = useState(1);
  useEffect(() => {
    if (count > total) setCount(Math.max(total, 1));
    if (count >= total) return;
    const grow = () => setCount(count + 1);
    waiting.add(grow);
    plan();
    return () => waiting.delete(grow);
  }, [count, total]);
  return Math.min(count, total);
}
