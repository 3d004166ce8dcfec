// Finds the ends of bare addresses and of Markdown's `[label](address)`. Mirrors `crates/text/src/links.rs`.

import { angleAt } from "./angles.js";
import { isLetter, isOfWord, isUnspaced, letterAt, letterBefore, matchAt, unescaped } from "./letters.js";

const WEB = /https?:\/\//iy;
const SCHEME = /https?:\/\/|mailto:|tel:/iy;

/**
 * The index of the first character that cannot belong to the address whose host begins at `start`.
 * @param {string} line
 * @param {number} start
 */
function addressEnd(line, start) {
  let at = start;
  let depth = 0;
  let isHost = true;
  while (at < line.length) {
    const letter = letterAt(line, at);
    if (letter > "~" ? !isLetter(letter) : letter <= " " || '<>"`'.includes(letter)) break;
    if (letter === "&" && (line.startsWith("&lt;", at) || line.startsWith("&gt;", at))) break;
    if (isHost && (letter === "|" || (isUnspaced(letter) && /[a-z0-9]/i.test(line[at - 1])))) break;
    if ("([{".includes(letter)) depth++;
    else if (")]}".includes(letter) && depth-- === 0) break;
    isHost &&= !"/?#".includes(letter);
    at += letter.length;
  }
  return at;
}

/**
 * The end of the bare address that begins at an index, or 0.
 * @param {string} line
 * @param {number} at
 * @param {string} open The signs of emphasis that wait for their closing sign.
 */
export function bareLinkEnd(line, at, open) {
  const start = at + matchAt(WEB, line, at).length;
  if (start === at || isOfWord(letterBefore(line, at))) return 0;
  return trimmedEnd(line, start, open);
}

/**
 * The end of the address whose host begins at `start`, without the signs of its sentence, or 0.
 * @param {string} line
 * @param {number} start
 * @param {string} open
 */
export function trimmedEnd(line, start, open) {
  const trailing = `.,;:!?'([{${open}`;
  let end = addressEnd(line, start);
  while (end > start && trailing.includes(line[end - 1]) && !line.endsWith("&amp;", end)) end--;
  return end > start ? end : 0;
}

/**
 * The index of the bracket that closes the label at `at`, or 0. One level of inner brackets keeps the time linear.
 * @param {string} line
 * @param {number} at
 */
function labelEnd(line, at) {
  for (let end = at, depth = 0; end < line.length; end++) {
    if (line[end] === "[" && ++depth > 2) break;
    if (line[end] === "]" && --depth === 0) return end;
  }
  return 0;
}

/**
 * The address between round brackets, which begins at `start`, and the index of its closing bracket.
 * @param {string} line
 * @param {number} start
 */
function destination(line, start) {
  const angle = angleAt(line, start);
  if (angle) return angle.span.link && line[angle.end] === ")" ? { link: angle.span.link, close: angle.end } : null;
  const host = start + matchAt(SCHEME, line, start).length;
  if (host === start) return null;
  for (let at = host, depth = 0; at < line.length; at++) {
    // Ending at the next link keeps the time linear.
    if (line[at] <= " " || "<>".includes(line[at]) || line.startsWith("](", at)) break;
    if (line[at] === "(") depth++;
    if (line[at] === ")" && depth-- === 0) {
      return at > host ? { link: unescaped(line.slice(start, at)), close: at } : null;
    }
  }
  return null;
}

/**
 * The Markdown link that begins at an index. `label` is still escaped.
 * @param {string} line
 * @param {number} at
 */
export function labelledLinkAt(line, at) {
  const end = labelEnd(line, at);
  const found = end > at + 1 && line[end + 1] === "(" ? destination(line, end + 2) : null;
  return found && { label: line.slice(at + 1, end), link: found.link, end: found.close + 1 };
}
