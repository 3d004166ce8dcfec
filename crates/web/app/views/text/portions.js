// Cuts the parts of a long text into portions, each of which the page can draw within a frame.

/** @import { Block, Span } from "../../text/parts.js" */

export const LINES_MAX = 40;
const LENGTH_MAX = 4000;
const SPANS_MAX = 300;
/** A link or a pill takes as long to draw as this many other spans. */
const CONTROL_WEIGHT = 4;
/** A letter that runs left to right, behind one that runs right to left. A browser lays each such turn out like a span. */
const TURN = /[\u0590-\u08ff\ufb1d-\ufefc][^\u0590-\u08ff\ufb1d-\ufefca-z0-9\n]*[a-z0-9]/gi;
const TURNS_MAX = 50;
/** Even a short code block has a frame and a button. */
const CODE_SHARE_MIN = 1 / 16;

/** @param {string} text */
const turnsOf = (text) => /[^\0-\u058f]/.test(text) ? [...text.matchAll(TURN)] : [];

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
 * A text in pieces of at most `lines` lines, `LENGTH_MAX` characters and `TURNS_MAX` turns.
 * @param {string} text
 * @param {number} lines
 */
export function slices(text, lines) {
  const all = [];
  for (let rest = text; rest;) {
    const most = rest.slice(0, LENGTH_MAX + 1).split("\n", lines).join("\n").length + 1;
    const fitting = most <= LENGTH_MAX ? most : cutAt(rest, LENGTH_MAX);
    const end = turnsOf(rest.slice(0, fitting))[TURNS_MAX]?.index ?? fitting;
    all.push(rest.slice(0, end));
    rest = rest.slice(end);
  }
  return all;
}

/** @param {Block} block */
export const linesOf = (block) => block.kind === "code" ? block.spans[0].text.split("\n").length : 1;

/**
 * The share of a portion that some spans fill, by their length or by their number.
 * @param {Span[]} spans
 */
function shareOf(spans) {
  let share = 0;
  for (const { kind, text, link } of spans) {
    const weight = link || kind === "mention" || kind === "channel" ? CONTROL_WEIGHT : 1;
    share += Math.max(text.length / LENGTH_MAX, weight / SPANS_MAX, turnsOf(text).length / TURNS_MAX);
  }
  return share;
}

/**
 * The blocks, with each line broken that exceeds a portion. Code stays whole, because its view has slices.
 * A row of a table has its own limit.
 * @param {Block[]} blocks
 * @returns {Generator<Block>}
 */
function* broken(blocks) {
  for (const block of blocks) {
    if (block.kind === "code" || block.table || !block.spans.length) {
      yield block;
      continue;
    }
    /** @type {Block} */
    let piece = { ...block, spans: [] };
    let share = 0;
    for (const span of block.spans) {
      for (const text of span.text.length > TURNS_MAX ? slices(span.text, 1) : [span.text]) {
        const own = text === span.text ? span : { ...span, text };
        share += shareOf([own]);
        if (share > 1 && piece.spans.length) {
          yield piece;
          piece = { ...block, kind: "line", spans: [] };
          share = shareOf([own]);
        }
        piece.spans.push(own);
      }
    }
    yield piece;
  }
}

/**
 * @param {Block[]} blocks
 * @param {number} [max] Only the first portions are wanted.
 * @returns {Block[][]} At least one portion.
 */
export function portionsOf(blocks, max = Infinity) {
  /** @type {Block[][]} */
  const portions = [[]];
  let lines = 0;
  let share = 0;
  for (const block of broken(blocks)) {
    const isCode = block.kind === "code";
    const own = Math.max(shareOf(block.spans), isCode ? CODE_SHARE_MIN : 0);
    if (lines >= LINES_MAX || (lines > 0 && share + (isCode ? CODE_SHARE_MIN : own) > 1)) {
      if (portions.length === max) break;
      portions.push([]);
      lines = share = 0;
    }
    portions[portions.length - 1].push(block);
    lines += linesOf(block);
    share += own;
  }
  return portions;
}
