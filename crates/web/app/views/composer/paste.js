// Turns a clipboard into an edit of the markup, for both fields.
//
// HTML gives formats, links, lists, quotes, tables and code. If it has none of these or exceeds a limit, the plain text
// counts, and readers see each of its signs. Code and commands get the plain text without guards. Text that this tab has
// copied is markup again.
//
// This module has its own HTML reader, because the content security policy forbids the browser's. Only the plain text
// is pasted if the clipboard's HTML exceeds 4 million characters, 50,000 nodes or 100 levels, or has a named entity
// that browsers do not write, such as `&auml;`.

import { isInCodeBlock } from "../../text/escape.js";
import { copiedMarkup, KEPT_SIGN, markupIn } from "../../text/guards.js";
import { nextFence } from "../../text/parse.js";
import { textIn, treeOf } from "./paste/html.js";
import { isFilled, linesOf } from "./paste/lines.js";
import { literal } from "./paste/literal.js";
import { ADDRESS } from "./paste/look.js";
import { codeBlock, hasFormat, inlineCode, isCode, labelled, markupOf, seam } from "./paste/markup.js";
/** @import { Edit, Field } from "./format.js" */
/** @import { Line } from "./paste/lines.js" */
/** @typedef {Pick<DataTransfer, "getData">} Clipboard */

/** A longer text is far too long for a message, and is inserted as it is. */
const TEXT_LENGTH_MAX = 200_000;
const COMMAND = /^\/(?!me\s|shrug\s)[\w-]+\s/;
const BLOCK = /^(?:```|[>|] | *(?:-|\d+\.) )/;
const FENCE = "```";
/** The languages for which VS Code has names of its own. */
const MODES = new Map(Object.entries({ shellscript: "sh", javascriptreact: "jsx", typescriptreact: "tsx" }));

/** @param {string} text */
export const withoutReturns = (text) => text.replace(/\r\n?/g, "\n");

/** @param {string} text */
const lastLine = (text) => text.slice(text.lastIndexOf("\n") + 1);

/** @param {Line} line */
const isPlain = ({ look, prefix, runs, table }) =>
  !table && !prefix && !look.isQuoted && !runs.some((run) => run.isRaised || hasFormat(run));

/** Each run may repeat the address of its link. @param {Line[]} lines */
const lengthOf = (lines) =>
  lines.flatMap(({ runs, table }) => table?.rows.flat(2) ?? runs)
    .reduce((sum, { text, link = "" }) => sum + text.length + link.length, 0);

/** The markup of a clipboard's HTML, or undefined if the plain text says as much. @param {Clipboard} data @param {string} plain */
function formatsOf(data, plain) {
  const mode = data.getData("vscode-editor-data").match(/"mode":"(\w+)"/)?.[1] ?? "";
  const tree = mode !== "plaintext" && treeOf(data.getData("text/html"));
  const lines = tree && textIn(tree).length <= TEXT_LENGTH_MAX ? linesOf(tree) : [];
  if (!lines.length || lengthOf(lines) > TEXT_LENGTH_MAX || (plain && lines.every(isPlain))) return undefined;

  // Only the plain text has the tabs of code.
  const code = lines.filter(isFilled).every(isCode) ? plain.replace(/^\n+/, "").trimEnd() : "";
  if (code.includes("\n")) return codeBlock(code, MODES.get(mode) ?? (mode || lines[0].look.language));

  // HTML drops the blanks around a few copied words.
  const markup = code ? inlineCode(code.trim()) : markupOf(lines);
  if (lines.length > 1 || BLOCK.test(markup)) return markup;
  return (plain.startsWith(" ") ? " " : "") + markup.trim() + (plain.endsWith(" ") ? " " : "");
}

/** The fences of a pasted text would end its code block, so the block gets longer ones. @param {string} value @param {Edit} edit @returns {Edit} */
function keptInBlock(value, edit) {
  const { from, to, text } = edit;
  let block = text.includes(FENCE) ? nextFence(value, 0) : null;
  while (block && block.end <= from) block = nextFence(value, block.end);
  if (!block || from <= block.start || to >= block.end) return edit;
  if (block.end - block.start - block.code.length > 2 * FENCE.length) return edit;

  const before = `\`${value.slice(block.start, from)}${text}`;
  const caret = block.start + before.length;
  return { from: block.start, to: block.end, text: `${before}${value.slice(to, block.end)}\``, select: [caret, caret] };
}

/** @param {string} before the line up to the caret */
const isInInlineCode = (before) => before.replace(KEPT_SIGN, "").replace(/`{3,}|``.+?``|`[^`]+`/g, "").includes("`");

/**
 * Both halves of a line, each with whole pairs of signs. An emphasis can hold neither a second one nor a new line.
 * @param {string} before @param {string} selected @param {string} after
 */
function halves(before, selected, after) {
  const openAt = (/** @type {string} */ head, /** @type {string} */ rest) => {
    const start = lastLine(head);
    /** @type {Set<string>} */
    const open = new Set();
    for (const token of markupIn(start + rest.split("\n", 1)[0])) {
      const sign = start.slice(token.start, token.end);
      if (token.run >= 0 && token.end <= start.length && !open.delete(sign)) open.add(sign);
    }
    return [...open].reverse();
  };

  let head = before.trimEnd();
  let tail = after.trimStart();
  const blanks = [before.slice(head.length), after.slice(0, after.length - tail.length)];
  for (const sign of openAt(before, selected + after)) {
    head = head.endsWith(sign) ? head.slice(0, -sign.length) : head + sign;
  }
  for (const sign of openAt(before + selected, after)) {
    tail = tail.startsWith(sign) ? tail.slice(sign.length) : sign + tail;
  }
  return [head + blanks[0], blanks[1] + tail];
}

/**
 * Fits markup between the parts of a line. A list, a quote, a table or a code block gets lines of its own.
 * @param {Edit} edit @param {string} before @param {string} selected @param {string} after @returns {Edit}
 */
function fitted({ from, to, text }, before, selected, after) {
  let [head, tail] = halves(before, selected, after);
  if (BLOCK.test(text)) head = /^ *(?:(?:[-*]|\d+\.) )?$/.test(head) ? "" : `${head}\n`;
  if (BLOCK.test(lastLine(text)) && tail) tail = `\n${tail}`;

  const start = head + seam(lastLine(head), text) + text + seam(lastLine(text), tail);
  if (start.startsWith(before) && tail === after && !selected) return { from, to, text: start.slice(before.length) };
  const caret = from - before.length + start.length;
  return { from: from - before.length, to: to + after.length, text: start + tail, select: [caret, caret] };
}

/** The edit for a paste or a drop, or undefined if it has no text. @param {Field} field @param {Clipboard | null} data @returns {Edit | undefined} */
export function pasted({ value, selectionStart: from, selectionEnd: to }, data) {
  if (!data) return undefined;
  const plain = withoutReturns(data.getData("text/plain"));
  const earlier = value.slice(0, from);
  const before = lastLine(earlier);
  const selected = value.slice(from, to);
  const [after] = value.slice(to).split("\n", 1);

  const isRaw = isInCodeBlock(earlier) || isInInlineCode(before) || COMMAND.test(earlier + plain);
  if (isRaw || plain.length > TEXT_LENGTH_MAX) return plain ? keptInBlock(value, { from, to, text: plain }) : undefined;
  if (ADDRESS.test(plain)) {
    const isWords = /^\S(.*\S)?$/.test(selected) && !/:\/\/|mailto:/.test(selected);
    return { from, to, text: isWords ? labelled(selected, plain) : plain };
  }

  const own = copiedMarkup(plain);
  if (own) return { from, to, text: own };

  const markup = formatsOf(data, plain);
  const text = markup ?? literal(plain, before, after);
  if (!text) return undefined;

  const splitsEmphasis = text.includes("\n") && halves(before, selected, after)[0] !== before;
  // Only the formatted field can delete one half of a link or of code, so such a selection stays the edit's range.
  const needsFit = (markup || splitsEmphasis) && !/[`[\]]/.test(selected);
  return needsFit ? fitted({ from, to, text }, before, selected, after) : { from, to, text };
}
