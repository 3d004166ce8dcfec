// Keeps the document and its markup in step. After each change, the text is read again, and blocks that differ are replaced.
// This turns typed signs into formats, and back into signs where the markup no longer holds.

import { Fragment, TextSelection } from "../../../vendor/prosemirror/prosemirror.js";
import { read } from "./read.js";
import { isEmphasis, offsetOf, placeOf, rangeOf, sourceOf, textOf } from "./write.js";
/** @import { Namer } from "./read.js" */
/** @import { Mark, Node, State, Transaction } from "../../../vendor/prosemirror/prosemirror.js" */

/** The marks that the next typed letter gets. @param {State | Transaction} state @returns {readonly Mark[]} */
export const marksAtCaret = ({ storedMarks, selection }) => storedMarks ?? selection.$from.marks();

/** The selection as offsets in the text. @param {State | Transaction} state */
export function selectedIn(state) {
  const { doc, selection: { from, to, empty } } = state;
  const caret = offsetOf(doc, from, marksAtCaret(state));
  return empty ? [caret, caret] : rangeOf(doc, from, to);
}

/** @param {Transaction} tr @param {number[]} offsets */
export function select(tr, offsets) {
  const [from, to] = offsets.map((offset) => placeOf(tr.doc, offset));
  tr.setSelection(TextSelection.create(tr.doc, from.pos, to.pos));
  return from.pos === to.pos ? tr.ensureMarks(from.marks) : tr;
}

/** @param {Node} block */
function shown(block) {
  let text = JSON.stringify(block.attrs);
  block.forEach((/** @type {Node} */ node) => text += node.text ?? JSON.stringify(node.attrs));
  return text;
}

/** Marks are not compared: a bold word and the blank behind it stay bold while the user types on. @param {Node} a @param {Node} b */
const isSame = (a, b) => a === b || (sourceOf(a) === sourceOf(b) && shown(a) === shown(b));

/**
 * Makes the document show a text. Returns whether it has changed.
 * @param {Transaction} tr @param {string} text @param {Namer} namer
 */
export function show(tr, text, namer) {
  const old = tr.doc.children;
  const next = read(text, namer).children;
  const shorter = Math.min(old.length, next.length);
  let [head, tail] = [0, 0];
  while (head < shorter && isSame(old[head], next[head])) head += 1;
  while (head + tail < shorter && isSame(old[old.length - 1 - tail], next[next.length - 1 - tail])) tail += 1;
  if (head === old.length && head === next.length) return false;
  const sizeOf = (/** @type {number} */ count) => Fragment.fromArray(old.slice(0, count)).size;
  tr.replaceWith(sizeOf(head), sizeOf(old.length - tail), next.slice(head, next.length - tail));
  return true;
}

/** A name at the caret may be half typed. @param {Namer} namer @param {number} caret @returns {Namer} */
export const exceptAt = (namer, caret) => (span, end) =>
  end === caret && span.kind !== "emoji" ? undefined : namer(span, end);

/** Reads the text of a changed document again. Returns whether that has changed it. @param {Transaction} tr @param {Namer} namer */
export function settle(tr, namer) {
  const offsets = selectedIn(tr);
  const marks = marksAtCaret(tr);
  const before = tr.selection.$to.nodeBefore;
  if (!show(tr, textOf(tr.doc), before?.isText ? exceptAt(namer, offsets[1]) : namer)) return false;
  select(tr, offsets);
  const { from, empty, $from } = tr.selection;
  if (!empty || !before?.text?.endsWith(" ") || !$from.nodeBefore?.text?.endsWith(" ")) return true;
  // The markup has no emphasis on a last blank, but the next word is meant to have it.
  for (const mark of before.marks) if (isEmphasis(mark)) tr.addMark(from - 1, from, mark);
  tr.ensureMarks(marks);
  return true;
}
