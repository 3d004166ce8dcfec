// Cuts the parts of a long text into portions, each of which the page can draw within a frame.

/** @import { Block, Span } from "../../text/parts.js" */

export const LINES_MAX = 40;
const LENGTH_MAX = 4000;
const SPANS_MAX = 300;

/**
 * An index at or before `max` at which to cut: behind a line or a word if there is one, and never within a character.
 * @param {string} text
 * @param {number} max
 */
function cutAt(text, max) {
  if (text.length <= max) return text.length;
  const head = text.slice(0, max);
  const gap = [head.lastIndexOf("\n"), head.lastIndexOf(" ")].find((at) => at > max / 2);
  return gap === undefined ? max - Number(/[\ud800-\udbff]$/.test(head)) : gap + 1;
}

/**
 * A text in pieces of at most `lines` lines and `LENGTH_MAX` characters.
 * @param {string} text
 * @param {number} lines
 */
export function slices(text, lines) {
  const all = [];
  for (let rest = text; rest;) {
    const most = rest.slice(0, LENGTH_MAX + 1).split("\n", lines).join("\n").length + 1;
    const end = most <= LENGTH_MAX ? most : cutAt(rest, LENGTH_MAX);
    all.push(rest.slice(0, end));
    rest = rest.slice(end);
  }
  return all;
}

/** @param {Block} block */
export const linesOf = (block) => block.kind === "code" ? block.spans[0].text.split("\n").length : 1;

/** @param {Span[]} spans */
const lengthOf = (spans) => spans.reduce((sum, span) => sum + span.text.length, 0);

/**
 * The block, or several if it is a line that exceeds a portion. Code stays whole, because its view has slices.
 * @param {Block} block
 * @returns {Block[]}
 */
function broken(block) {
  if (block.kind === "code" || (block.spans.length <= SPANS_MAX && lengthOf(block.spans) <= LENGTH_MAX)) return [block];
  /** @type {Block[]} */
  const all = [{ ...block, spans: [] }];
  let length = 0;
  for (const span of block.spans) {
    for (const text of span.text.length > LENGTH_MAX ? slices(span.text, 1) : [span.text]) {
      const { spans } = all[all.length - 1];
      if (spans.length === SPANS_MAX || (spans.length && length + text.length > LENGTH_MAX)) {
        all.push({ ...block, kind: "line", spans: [] });
        length = 0;
      }
      all[all.length - 1].spans.push(text === span.text ? span : { ...span, text });
      length += text.length;
    }
  }
  return all;
}

/**
 * @param {Block[]} blocks
 * @returns {Block[][]} At least one portion.
 */
export function portionsOf(blocks) {
  /** @type {Block[][]} */
  const portions = [[]];
  let [lines, length, spans] = [0, 0, 0];
  for (const block of blocks.flatMap(broken)) {
    const isCode = block.kind === "code";
    const own = lengthOf(block.spans);
    const isFull = lines >= LINES_MAX || length + (isCode ? 1 : own) > LENGTH_MAX ||
      spans + block.spans.length > SPANS_MAX;
    if (isFull) {
      portions.push([]);
      lines = length = spans = 0;
    }
    portions[portions.length - 1].push(block);
    lines += linesOf(block);
    length += own;
    spans += block.spans.length;
  }
  return portions;
}
