// Tab and Shift+Tab in an item of a list. Where the item cannot move, the keys leave the field as usual.

/** @import { Edit, Field } from "./format.js" */

const ITEM = /^( *)([-*•]|\d{1,3}\.) /;
const STEP = 4;
/** The formatted field shows three levels below the first. */
const INDENT_MAX = 3 * STEP;

/** The item with the caret, and the items of its list above it, the nearest first. @param {string[]} lines */
function itemsOf(lines) {
  const found = lines.map((line) => ITEM.exec(line));
  const list = /** @type {RegExpExecArray[]} */ (found.slice(found.lastIndexOf(null) + 1));
  return list.reverse().map(([prefix, blanks, marker]) => ({ prefix, indent: blanks.length, marker }));
}

/**
 * Nests an item below the one above it, or lifts it to the level of its parent.
 * @param {Field} field @param {boolean} isOutward
 * @returns {Edit | undefined}
 */
export function indentItem({ value, selectionStart, selectionEnd }, isOutward) {
  const from = value.slice(0, selectionStart).lastIndexOf("\n") + 1;
  const end = `${value}\n`.indexOf("\n", selectionStart);
  const [own, ...above] = itemsOf(value.slice(0, end).split("\n"));
  if (!own || selectionEnd > end) return undefined;
  const sibling = above.findIndex(({ indent }) => indent <= own.indent);
  const canNest = above[sibling]?.indent === own.indent && own.indent < INDENT_MAX;
  if (isOutward ? !own.indent : !canNest) return undefined;
  const indent = isOutward
    ? above.find(({ indent }) => indent < own.indent)?.indent ?? 0
    : above[sibling - 1]?.indent ?? own.indent + STEP;
  const before = above.find((item) => item.indent <= indent);
  const number = (before?.indent === indent && parseInt(before.marker) || 0) + 1;
  const text = `${" ".repeat(indent)}${/\d/.test(own.marker) ? `${number}.` : own.marker} `;
  const to = from + own.prefix.length;
  const moved = (/** @type {number} */ at) => Math.max(at, to) + text.length - own.prefix.length;
  return { from, to, text, select: [moved(selectionStart), moved(selectionEnd)] };
}
