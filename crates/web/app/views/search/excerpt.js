// The part of a long text that a search result shows.

import { hits } from "../../text/found.js";
import { nextFence, partsOf } from "../../text/parse.js";
import { plainBlocks } from "../../text/plain.js";
import { withTables } from "../../text/tables.js";

const LENGTH_MAX = 280;
const LINES_MAX = 4;
const BEFORE = 80;

/** @param {string} text */
export const isLong = (text) => text.length > LENGTH_MAX || text.split("\n", LINES_MAX + 1).length > LINES_MAX;

/** A text without its markup, and of a table only the cells. @param {string} text @param {Parameters<typeof plainBlocks>[1]} [nameOf] */
export const readable = (text, nameOf) => plainBlocks(withTables(partsOf(text)), nameOf);

/** About three lines around the first hit, cut between words where that is possible. @param {string} text @param {string[]} words */
export function excerpt(text, words) {
  const flat = text.replace(/\s+/g, " ").trim();
  const [hit, hitEnd] = hits(flat, words)[0] ?? [0, 0];
  let [start, end] = [Math.max(0, hit - BEFORE), Math.max(hit - BEFORE, 0) + LENGTH_MAX];
  const [first, last] = [flat.indexOf(" ", start), flat.lastIndexOf(" ", end)];
  if (start && first >= 0 && first < hit) start = first + 1;
  if (end < flat.length && last >= Math.max(hitEnd, end - BEFORE)) end = last;
  // Half of an emoji would be drawn as a broken letter.
  const piece = flat.slice(start, end).replace(/^\p{Surrogate}|\p{Surrogate}$/gu, "");
  return `${start ? "… " : ""}${piece}${end < flat.length ? " …" : ""}`;
}

/** A few lines around the first hit, with their breaks and their indentation. @param {string} code @param {string[]} words */
export function codeExcerpt(code, words) {
  const lines = code.split("\n");
  const hit = lines.findIndex((line) => hits(line, words).length);
  const start = Math.max(0, Math.min(hit - 1, lines.length - LINES_MAX));
  const shown = lines.slice(start, start + LINES_MAX).map((line) =>
    line.length > LENGTH_MAX ? excerpt(line, words) : line
  );
  return [...start ? ["…"] : [], ...shown, ...start + LINES_MAX < lines.length ? ["…"] : []].join("\n");
}

/**
 * The prose or the code block with the first hit, as stored text. Prose comes with the code after it, and code with the
 * prose before it.
 * @param {string} text @param {(stored: string) => boolean} hasHit
 */
export function partsAround(text, hasHit) {
  for (let from = 0, first;;) {
    const fence = nextFence(text, from);
    const parts = {
      prose: text.slice(from, fence?.start).trim(),
      code: fence ? text.slice(fence.start, fence.end) : "",
    };
    first ??= parts;
    if (hasHit(parts.prose) || hasHit(parts.code)) return parts;
    if (!fence) return first;
    from = fence.end;
  }
}
