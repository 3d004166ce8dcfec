// The part of a long text that a search result shows.

import { hits } from "../../text/found.js";

const LENGTH_MAX = 280;
const LINES_MAX = 4;
const BEFORE = 80;

/** @param {string} text */
export const isLong = (text) => text.length > LENGTH_MAX || text.split("\n", LINES_MAX + 1).length > LINES_MAX;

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
