// Cuts the parts of a long text into portions, each of which the web app can draw within a frame.

/** @import { Block, Span } from "../../text/parts.js" */

const LINES_MAX = 40;
/** A folded text shows this many lines. A long line counts as several, because it wraps. */
export const FOLDED_LINES = 12;
/** A text of up to this many lines stays whole, because a fold would save little. */
const UNFOLDED_LINES_MAX = 20;
const LINE_LENGTH = 100;
const LENGTH_MAX = 4000;
const SPANS_MAX = 300;
/** A link or a pill takes as long to draw as this many other spans. */
const CONTROL_WEIGHT = 4;
/** A letter that runs left to right, behind one that runs right to left. A browser lays each such change out like a span. */
const DIRECTION_CHANGE = /[\u0590-\u08ff\ufb1d-\ufefc][^\u0590-\u08ff\ufb1d-\ufefca-z0-9\n]*[a-z0-9]/gi;
const DIRECTION_CHANGES_MAX = 50;
/** Even a short code block has a frame and a button. */
const CODE_FRACTION_MIN = 1 / 16;

/** @param {string} text */
const directionChangesOf = (text) => /[^\0-\u058f]/.test(text) ? [...text.matchAll(DIRECTION_CHANGE)] : [];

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
 * A text in chunks of at most `lines` lines, `LENGTH_MAX` characters and `DIRECTION_CHANGES_MAX` changes of direction.
 * @param {string} text
 * @param {number} lines
 */
export function slices(text, lines) {
  const all = [];
  for (let rest = text; rest;) {
    const most = rest.slice(0, LENGTH_MAX + 1).split("\n", lines).join("\n").length + 1;
    const fitting = most <= LENGTH_MAX ? most : cutAt(rest, LENGTH_MAX);
    const end = directionChangesOf(rest.slice(0, fitting))[DIRECTION_CHANGES_MAX]?.index ?? fitting;
    all.push(rest.slice(0, end));
    rest = rest.slice(end);
  }
  return all;
}

/** @param {Block} block */
export const linesOf = (block) => block.kind === "code" ? block.spans[0].text.split("\n").length : 1;

/**
 * The fraction of a portion that some spans fill, by their length or by their number.
 * @param {Span[]} spans
 */
function fractionOf(spans) {
  let fraction = 0;
  for (const { kind, text, link } of spans) {
    const weight = link || kind === "mention" || kind === "channel" ? CONTROL_WEIGHT : 1;
    fraction += Math.max(
      text.length / LENGTH_MAX,
      weight / SPANS_MAX,
      directionChangesOf(text).length / DIRECTION_CHANGES_MAX,
    );
  }
  return fraction;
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
    let chunk = { ...block, spans: [] };
    let fraction = 0;
    for (const span of block.spans) {
      for (const text of span.text.length > DIRECTION_CHANGES_MAX ? slices(span.text, 1) : [span.text]) {
        const own = text === span.text ? span : { ...span, text };
        fraction += fractionOf([own]);
        if (fraction > 1 && chunk.spans.length) {
          yield chunk;
          chunk = { ...block, kind: "line", spans: [] };
          fraction = fractionOf([own]);
        }
        chunk.spans.push(own);
      }
    }
    yield chunk;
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
  let fraction = 0;
  for (const block of broken(blocks)) {
    const isCode = block.kind === "code";
    const own = Math.max(fractionOf(block.spans), isCode ? CODE_FRACTION_MIN : 0);
    if (lines >= LINES_MAX || (lines > 0 && fraction + (isCode ? CODE_FRACTION_MIN : own) > 1)) {
      if (portions.length === max) break;
      portions.push([]);
      lines = fraction = 0;
    }
    portions[portions.length - 1].push(block);
    lines += linesOf(block);
    fraction += own;
  }
  return portions;
}

/** The lines that a block takes on the screen. Code and tables do not wrap. @param {Block} block */
function heightOf(block) {
  if (block.kind === "code" || block.table) return linesOf(block);
  return Math.max(1, Math.ceil(block.spans.reduce((sum, { text }) => sum + text.length, 0) / LINE_LENGTH));
}

/** The beginning of a line. A link, a name and an emoji stay whole. @param {Block} block @param {number} length */
function shortened(block, length) {
  const spans = [];
  for (const span of block.spans) {
    const isCut = span.kind === "text" && !span.link && span.text.length > length;
    spans.push(isCut ? { ...span, text: span.text.slice(0, cutAt(span.text, length)) } : span);
    length -= span.text.length;
    if (length <= 0) break;
  }
  return { ...block, spans };
}

/** The beginning of a code block that a folded text shows. @param {Block[]} head @param {Block} block */
export function foldedCode(head, block) {
  const above = head.slice(0, head.indexOf(block)).reduce((sum, one) => sum + heightOf(one), 0);
  return slices(block.spans[0].text, Math.max(1, FOLDED_LINES - above))[0] ?? "";
}

/**
 * The blocks that a text shows at first, and whether it has more.
 * @param {Block[]} blocks
 */
export function folded(blocks) {
  const [first, second] = portionsOf(blocks, 2);
  const height = first.reduce((sum, block) => sum + heightOf(block), 0);
  const hasLongCode = first.some(({ kind, spans }) => kind === "code" && slices(spans[0].text, LINES_MAX).length > 1);
  if (!second && !hasLongCode && height <= UNFOLDED_LINES_MAX) return { head: first, isLong: false };

  const head = [];
  let left = FOLDED_LINES;
  for (const block of first) {
    if (left <= 0) break;
    const isCut = block.kind !== "code" && heightOf(block) > left;
    head.push(isCut ? shortened(block, left * LINE_LENGTH) : block);
    left -= heightOf(block);
  }
  return { head, isLong: true };
}
