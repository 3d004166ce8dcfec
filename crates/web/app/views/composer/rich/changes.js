// The changes that keys and buttons make in the formatted field. Each adds to a transaction, and tells whether it applies.

import { isInCodeBlock } from "../../../text/escape.js";
import { LITERAL, markupIn } from "../../../text/guards.js";
import { TextSelection } from "../../../vendor/prosemirror/prosemirror.js";
import { prefixOf } from "./read.js";
import { PREFIX, schema } from "./schema.js";
import { exceptAt, marksAtCaret, select, selectedIn, show } from "./settle.js";
import { isEmphasis, isWhole, textOf } from "./write.js";
/** @import { Edit } from "../format.js" */
/** @import { Namer } from "./read.js" */
/** @import { State, Transaction } from "../../../vendor/prosemirror/prosemirror.js" */

const { line, fence } = schema.nodes;

/** @param {Transaction} tr */
export function deleteSelected(tr) {
  const { from, to } = tr.selection;
  if (isWhole(tr.doc, from, to)) select(tr.replaceWith(0, tr.doc.content.size, line.create()), [0, 0]);
  else tr.deleteSelection();
  return true;
}

/** Replaces a range of the markup. @param {Transaction} tr @param {Edit} edit @param {Namer} namer */
export function replace(tr, { from, to, text, select: selected }, namer) {
  const [start, end] = selectedIn(tr);
  if (from < to && from === start && to === end) {
    // The selection may have only one sign of a pair.
    deleteSelected(tr);
    [from, to] = selectedIn(tr);
    selected = selected && [selected[0] + from - start, selected[1] + from - start];
  }
  const old = textOf(tr.doc);
  const caret = from + text.length;
  show(tr, old.slice(0, from) + text + old.slice(to), exceptAt(namer, caret));
  select(tr, selected ?? [caret, caret]);
  return true;
}

/** @param {string} prefix */
const partsOf = (prefix) => /** @type {(string | undefined)[]} */ (PREFIX.exec(`${prefix}x`) ?? []);

/** Takes the marker of an item away, or else the sign of a quote. @param {Transaction} tr */
function lift(tr) {
  const { $from } = tr.selection;
  const [, quote = "", , marker] = partsOf($from.parent.attrs.prefix);
  tr.setNodeMarkup($from.before(), null, { ...$from.parent.attrs, prefix: marker ? quote : "" });
  return true;
}

/** A new line goes on with a list or a quote, and ends it in an empty line. @param {Transaction} tr */
export function breakLine(tr) {
  const marks = marksAtCaret(tr).filter(isEmphasis);
  const { $from } = tr.deleteSelection().selection;
  const { parent, pos } = $from;
  if (parent.type === fence) tr.insertText("\n");
  else if (!parent.content.size && parent.attrs.prefix) lift(tr);
  else if (!parent.content.size && parent.attrs.glued) tr.setNodeMarkup($from.before(), null, {});
  else {
    const prefix = parent.attrs.prefix.replace(/\d+/, (/** @type {string} */ number) => Number(number) + 1);
    tr.split(pos, 1, [{ type: line, attrs: { prefix: prefix === ">" ? "> " : prefix } }]).ensureMarks(marks);
  }
  return true;
}

/** Turns the code block with the caret into lines. @param {Transaction} tr */
export function unfence(tr) {
  const { $from } = tr.selection;
  if ($from.parent.type !== fence) return false;
  const texts = /** @type {string[]} */ ($from.parent.textContent.split("\n"));
  const lines = texts.map((text) => line.create(null, text ? schema.text(text) : null));
  const next = tr.doc.nodeAt($from.after());
  const spare = next?.attrs.glued && !next.content.size ? next.nodeSize : 0;
  tr.replaceWith($from.before(), $from.after() + spare, lines);
  tr.setSelection(TextSelection.create(tr.doc, $from.start()));
  return true;
}

/** Backspace at the start of a block, and Delete at its end. Browsers delete all else. @param {Transaction} tr @param {boolean} isBack */
export function join(tr, isBack) {
  const { $from, empty } = tr.selection;
  const { parent, parentOffset } = $from;
  if (!empty) return deleteSelected(tr);
  if (parentOffset !== (isBack ? 0 : parent.content.size)) return false;
  if (isBack && (parent.attrs.prefix ? lift(tr) : unfence(tr))) return true;
  const border = isBack ? $from.before() : $from.after();
  const { nodeBefore, nodeAfter } = tr.doc.resolve(border);
  if (!nodeBefore || !nodeAfter) return true;
  if (nodeBefore.type === nodeAfter.type) tr.join(border);
  else if (parent.type === line && !parent.content.size) {
    tr.delete($from.before(), $from.after());
    tr.setSelection(TextSelection.near(tr.doc.resolve($from.before()), isBack ? -1 : 1));
  } else tr.setSelection(TextSelection.create(tr.doc, border + (isBack ? -1 : 1)));
  return true;
}

/**
 * Brings back the signs that the last key has turned into a format. Code, links and emoji have no literal form, so they
 * lose their last sign.
 * @param {Transaction} tr @param {Namer} namer
 */
export function unformat(tr, namer) {
  const text = textOf(tr.doc);
  const [caret] = selectedIn(tr);
  const start = text.lastIndexOf("\n", caret - 1) + 1;
  const source = text.slice(start).split("\n", 1)[0];
  const prefix = prefixOf(source);
  const guard = (/** @type {number} */ at) =>
    replace(tr, { from: at, to: at, text: LITERAL, select: [caret + 1, caret + 1] }, namer);
  if (prefix && caret === start + prefix.length) return guard(caret - (partsOf(prefix)[3] ?? ">").length - 1);
  const tokens = markupIn(source.slice(prefix.length));
  const last = tokens.findIndex(({ end }) => start + prefix.length + end === caret);
  if (last < 0) return false;
  const { run } = tokens[last];
  const opening = tokens.findLast((token, at) => at < last && run >= 0 && token.run === run);
  if (opening) return guard(start + prefix.length + opening.start);
  return replace(tr, { from: caret - 1, to: caret, text: "" }, namer);
}

/**
 * Three backticks at the start of an empty line open a code block with its closing fence. Three at its end replace that fence.
 * @param {Transaction} tr that has typed a backtick @param {Namer} namer
 */
export function typeFence(tr, namer) {
  const { parent, parentOffset } = tr.selection.$from;
  const text = textOf(tr.doc);
  const [caret] = selectedIn(tr);
  if (parentOffset < parent.content.size || !text.endsWith("```", caret)) return false;
  if (parent.type === fence) {
    const isClosing = !parent.attrs.open.startsWith("````");
    return isClosing && replace(tr, { from: caret, to: caret + parent.attrs.close.length, text: "" }, namer);
  }
  const isOpening = parent.content.size === 3 && !parent.attrs.prefix && isInCodeBlock(text.slice(0, caret));
  return isOpening && replace(tr, { from: caret, to: caret, text: "\n```", select: [caret, caret] }, namer);
}

/** @param {State | Transaction} state @param {string} name */
export function hasMark(state, name) {
  const { from, to, empty } = state.selection;
  const type = schema.marks[name];
  return Boolean(empty ? type.isInSet(marksAtCaret(state)) : state.doc.rangeHasMark(from, to, type));
}

/** @param {Transaction} tr @param {string} name */
export function toggleMark(tr, name) {
  const { from, to, empty } = tr.selection;
  const type = schema.marks[name];
  const isOn = hasMark(tr, name);
  if (empty) isOn ? tr.removeStoredMark(type) : tr.addStoredMark(type.create());
  else isOn ? tr.removeMark(from, to, type) : tr.addMark(from, to, type.create());
  return true;
}

/** An arrow at the start or the end of a line leaves its formats. @param {Transaction} tr @param {boolean} isBack */
export function leaveMarks(tr, isBack) {
  const { $from, empty } = tr.selection;
  const isAtEnd = empty && $from.parentOffset === (isBack ? 0 : $from.parent.content.size);
  return isAtEnd && marksAtCaret(tr).length > 0 && Boolean(tr.setStoredMarks([]));
}
