// Writes a document as markup, and converts between places in the two. A `pos` is in the document, an `offset` in the text.

import { BETWEEN_TICKS, GUARDED, ticksAround, WORD_END } from "../../../text/guards.js";
import { isOfWord, letterAt, letterBefore } from "../../../text/letters.js";
import { schema } from "./schema.js";
/** @import { Mark, Node } from "../../../vendor/prosemirror/prosemirror.js" */

/**
 * Text or a name with one set of marks. It stands from `start` to `end`, and with its signs from `before` to `after`.
 * `closed` has the offset behind each closing sign.
 * @typedef {{ node: Node, pos: number, size: number, source: string, marks: readonly Mark[], before: number, start: number,
 *   end: number, after: number, closed: Map<unknown, number> }} Piece
 */
/** The content stands from `start` to `end`. @typedef {{ text: string, start: number, end: number, pieces: Piece[] }} Written */

const { code, literal } = schema.marks;

export const isEmphasis = (/** @type {Mark} */ { attrs }) => "isGuarded" in attrs;

/** Neighbours with the same emphasis share one pair of signs. Nothing can begin inside code. @param {Piece | undefined} piece @param {Mark} mark */
const continues = (piece, mark) =>
  "rank" in mark.attrs && Boolean(piece?.marks.some((one) => isEmphasis(mark) ? one.type === mark.type : one.eq(mark)));

/** The parts of a node that get signs of their own. @param {Node} node @returns {string[]} */
function sourcesOf({ text, attrs, marks }) {
  if (text === undefined) return [attrs.source];
  if (literal.isInSet(marks)) return [...text];
  if (code.isInSet(marks)) return text.split(BETWEEN_TICKS);
  if (!marks.length || !marks.every(isEmphasis)) return [text];

  const lead = text.length - text.trimStart().length;
  const core = text.trim();
  return [text.slice(0, lead), core, text.slice(lead + core.length)];
}

/** A letter that is typed between two guarded signs needs no guard. @param {Mark} mark @param {string} source */
function signsOf({ type, attrs }, source) {
  if (type === code) return ticksAround(source, attrs.open);
  return type === literal && !GUARDED.test(attrs.open + source) ? { open: "", close: "" } : attrs;
}

/** A sign works only beside a word, so blanks at the ends of an emphasis lose it. @param {Node} block */
function piecesOf(block) {
  /** @type {Piece[]} */
  const pieces = [];
  block.forEach((/** @type {Node} */ node, /** @type {number} */ pos) => {
    for (const source of sourcesOf(node)) {
      if (!source) continue;
      const size = node.isText ? source.length : 1;
      pieces.push({
        node,
        pos,
        size,
        source,
        marks: node.marks,
        before: 0,
        start: 0,
        end: 0,
        after: 0,
        closed: new Map(),
      });
      pos += size;
    }
  });
  for (const order of [pieces, pieces.toReversed()]) {
    order.forEach((piece, at) => {
      const isBlank = !piece.source.trim() && piece.marks.every(isEmphasis);
      if (isBlank) piece.marks = piece.marks.filter((mark) => continues(order[at - 1], mark));
    });
  }
  return pieces;
}

/** The marks that begin at a piece, the outermost first, each with the index of its last piece. @param {Piece[]} pieces @param {number} at */
const openedAt = (pieces, at) =>
  pieces[at].marks.filter((mark) => !continues(pieces[at - 1], mark)).map((mark) => {
    let last = at;
    while (continues(pieces[last + 1], mark)) last += 1;
    return { mark, last, rank: mark.attrs.rank ?? Number.MAX_SAFE_INTEGER };
  }).sort((a, b) => b.last - a.last || a.rank - b.rank);

/** @param {Node} block @returns {Written} */
function writeBlock(block) {
  const { prefix, open, close = "" } = block.attrs;
  const pieces = piecesOf(block);
  let text = prefix ?? open;
  const start = text.length;
  /** @type {ReturnType<typeof openedAt>} */
  const opened = [];
  pieces.forEach((piece, at) => {
    piece.before = text.length;
    for (const one of openedAt(pieces, at)) {
      const letter = letterBefore(text, text.length);
      if (one.mark.attrs.isGuarded && (isOfWord(letter) || "/\\.=^$".includes(letter))) text += WORD_END;
      if (one.mark.type === code && letter === "`" && pieces[at - 1]?.node === piece.node) text += WORD_END;
      text += signsOf(one.mark, piece.source).open;
      opened.unshift(one);
    }
    piece.start = text.length;
    text += piece.source;
    piece.end = text.length;
    const closing = opened.filter(({ last }) => last === at);
    for (const one of closing) {
      opened.splice(opened.indexOf(one), 1);
      text += signsOf(one.mark, piece.source).close;
      const isInWord = one === closing.at(-1) && isOfWord(letterAt(pieces[at + 1]?.source ?? "", 0));
      if (isInWord && one.mark.attrs.isGuarded && !openedAt(pieces, at + 1).length) text += WORD_END;
      piece.closed.set(one.mark.type, text.length);
    }
    piece.after = text.length;
  });
  return { text: text + close, start, end: text.length, pieces };
}

/** Nodes never change, and a key replaces only one block. @type {WeakMap<Node, any>} */
const cache = new WeakMap();

/** @type {<T>(node: Node, make: (node: Node) => T) => T} */
const cached = (node, make) => cache.get(node) ?? cache.set(node, make(node)).get(node);

/** @param {Node} block */
export const sourceOf = (block) => cached(block, writeBlock).text;

/** @param {Node} doc */
function writeDocument(doc) {
  /** `pos` is the start of the content. @type {(Written & { pos: number, offset: number })[]} */
  const blocks = [];
  let text = "";
  doc.forEach((/** @type {Node} */ node, /** @type {number} */ pos, /** @type {number} */ index) => {
    const written = cached(node, writeBlock);
    const isAtFence = index && (node.type.spec.code || doc.child(index - 1).type.spec.code);
    const isGlued = isAtFence && (node.attrs.glued === "empty" ? !written.text : node.attrs.glued);
    if (index && !isGlued) text += "\n";
    blocks.push({ ...written, pos: pos + 1, offset: text.length });
    text += written.text;
  });
  return { text, blocks };
}

/** @param {Node} doc */
export const textOf = (doc) => cached(doc, writeDocument).text;

/** The offset of a caret. It stands before the closing signs of the marks that typing would go on with. @param {Node} doc @param {number} pos @param {readonly Mark[]} marks */
export function offsetOf(doc, pos, marks = []) {
  const { blocks } = cached(doc, writeDocument);
  const block = blocks.findLast((one) => one.pos <= pos) ?? blocks[0];
  const inner = pos - block.pos;
  const piece = block.pieces.findLast((one) => one.pos < inner);
  if (!piece) return block.offset + block.start;
  if (inner < piece.pos + piece.size) return block.offset + piece.start + inner - piece.pos;
  const left = [...piece.closed].filter(([type]) => !marks.some((mark) => mark.type === type));
  return block.offset + (left.at(-1)?.[1] ?? piece.end);
}

/** A range over several blocks that are all there is. It has the first marker, too. @param {Node} doc @param {number} from @param {number} to */
export const isWhole = (doc, from, to) => doc.childCount > 1 && from <= 1 && to >= doc.content.size - 1;

/** The offsets of a range, with the signs at its ends. @param {Node} doc @param {number} from @param {number} to */
export const rangeOf = (doc, from, to) =>
  isWhole(doc, from, to) ? [0, textOf(doc).length] : [offsetOf(doc, from), offsetOf(doc, to)];

/** The place of an offset, and the marks that are open there. @param {Node} doc @param {number} offset @returns {{ pos: number, marks: readonly Mark[] }} */
export function placeOf(doc, offset) {
  const { blocks } = cached(doc, writeDocument);
  const block = blocks.find((one) => offset <= one.offset + one.end) ?? blocks[blocks.length - 1];
  const inner = offset - block.offset;
  const piece = block.pieces.findLast((one) => one.before < inner);
  if (!piece) return { pos: block.pos, marks: [] };
  const passed = Math.min(Math.max(inner - piece.start, 0), piece.size);
  const marks = piece.marks.filter((mark) => inner < (piece.closed.get(mark.type) ?? Infinity));
  return { pos: block.pos + piece.pos + passed, marks };
}
