// Writes the lines of pasted HTML as markup. Signs in their text are guarded, so only the source's formats become formats.

import { escape } from "../../../text/escape.js";
import { BETWEEN_TICKS, fenceFor, KEPT, ticksAround, WORD_END } from "../../../text/guards.js";
import { isOfWord, letterAt, letterBefore } from "../../../text/letters.js";
import { labelledLinkAt } from "../../../text/links.js";
import { LANGUAGES } from "../../../text/parse.js";
import { COLUMNS_MAX, ROW_LENGTH_MAX } from "../../../text/tables.js";
import { guardSigns, guardStart, literal } from "./literal.js";
/** @import { Line, Run, Table } from "./lines.js" */

/** The outermost comes first. */
const FORMATS = /** @type {const} */ (["link", "bold", "italic", "struck", "code"]);
const SIGNS = { bold: "*", italic: "_", struck: "~" };

/** @param {Run[]} runs */
const textOf = (runs) => runs.map(({ text }) => text).join("");

/** @param {Run} run */
export const hasFormat = (run) => FORMATS.some((format) => run[format]) && Boolean(run.text.trim());

/** Neighbours with the same key form a group. @template T @param {T[]} items @param {(item: T) => unknown} keyOf */
function groupsOf(items, keyOf) {
  /** @type {T[][]} */
  const groups = [];
  items.forEach((item, at) => {
    if (!at || keyOf(item) !== keyOf(items[at - 1])) groups.push([]);
    groups[groups.length - 1].push(item);
  });
  return groups;
}

/** The blank without width, if a format would not begin or end between these pieces of markup. @param {string} left @param {string} right */
export function seam(left, right) {
  const last = letterBefore(left, left.length);
  const first = letterAt(right, 0);
  const opens = "*_~".includes(first) && (isOfWord(last) || /[#-&*+./=@\\^_~-]/.test(last));
  const closes = "*_~".includes(last) && isOfWord(first);
  const word = left.slice(left.lastIndexOf(" ") + 1);
  const lengthensAddress = /(?<!\]\()https?:\/\//i.test(word) && /^[.,;:!?)]*(?:[*_~[]|\ufe00)/.test(right);
  return opens || closes || lengthensAddress || (last === "`" && first === "`") ? WORD_END : "";
}

/** @param {string[]} pieces */
const joined = (pieces) => pieces.map((piece, at) => seam(pieces[at - 1] ?? "", piece) + piece).join("");

/** @param {string} label @param {string} address */
export function labelled(label, address) {
  const safe = address.replace(/[()<>|`]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`);
  const link = `[${label}](${safe})`;
  return !label.includes("\n") && labelledLinkAt(link, 0)?.label === label ? link : `${label} (${safe})`;
}

/** @param {string} code */
export const inlineCode = (code) =>
  joined(code.split(BETWEEN_TICKS).map((part) => ticksAround(part).open + part + ticksAround(part).close));

/** No fence can hold four backticks. @param {string} code */
export function codeBlock(code, language = "") {
  if (code.includes("````")) return literal(code);
  return `${fenceFor(code)}${LANGUAGES.has(language) ? language : ""}\n${code}\n${fenceFor(code)}`;
}

/** @param {typeof FORMATS[number]} format @param {string} markup without blanks at its ends @param {Run} run */
function formatted(format, markup, { link = "" }) {
  if (format === "code") return inlineCode(markup);
  if (format !== "link") return SIGNS[format] + (/^[)\],;]/.test(markup) ? WORD_END : "") + markup + SIGNS[format];
  const isBare = link.replace(/^mailto:|\/$/g, "") === markup.replace(/\/$/, "");
  return isBare ? markup : labelled(markup, link);
}

/** An underscore at the end of a name would end an italic text. @param {string} text @param {Run} run */
function guarded(text, { italic }) {
  const markup = guardSigns(text, true);
  return italic ? markup.replace(/_(?<=[@#][\w.-]{1,80})(?![_.-]*[a-z\d])/gi, `${KEPT}_`) : markup;
}

/** @param {Run[]} runs @param {number} level an index of `FORMATS` @returns {string} */
function inline(runs, level = 0) {
  const format = FORMATS[level];
  if (!format) return runs[0].code ? textOf(runs) : guarded(textOf(runs), runs[0]);

  return joined(
    groupsOf(runs, (run) => run[format] || false).map((group) => {
      const inner = inline(group, level + 1);
      const core = inner.trim();
      return core && group[0][format] ? inner.replace(core, () => formatted(format, core, group[0])) : inner;
    }),
  );
}

/** The first row is the header. A table that is too large for a message becomes code. @param {Table} table @param {string} quote */
function writeTable({ rows, atRight }, quote) {
  const [head, ...body] = rows.map((cells) => cells.map((runs) => inline(runs).trim().replaceAll("|", "\\|")));
  const dashes = atRight.map((is) => is ? "--:" : "---");
  const lines = [head, dashes, ...body].map((cells) => `${quote}| ${cells.join(" | ")} |`);
  if (head.length > COLUMNS_MAX || lines.some((line) => escape(line).length > ROW_LENGTH_MAX)) {
    return codeBlock(rows.map((cells) => cells.map((runs) => textOf(runs).trim()).join("\t")).join("\n"));
  }
  // The empty line keeps a later line with a bar out of the table.
  return `${lines.join("\n")}\n`;
}

/** @param {Line} line */
function writeLine({ look, prefix, runs, table }) {
  const quote = look.isQuoted ? "> " : "";
  if (table) return writeTable(table, quote);

  const text = (runs.some(hasFormat) ? inline(runs) : guardSigns(textOf(runs), false)).trimEnd();
  return quote + (prefix && text ? prefix + guardStart(text.trimStart()) : guardStart(text));
}

/** @param {Line} line */
export const isCode = ({ look, prefix, runs, table }) =>
  !table && Boolean(look.fence || (!prefix && runs.length && runs.every(({ code, link }) => code && !link)));

/** Word processors have no code blocks, so several lines in a fixed font make one. @param {Line[]} lines */
export function markupOf(lines) {
  return groupsOf(lines, (line) => isCode(line) && (line.look.fence ?? true)).flatMap((group) => {
    const [{ look, prefix }] = group;
    if (!isCode(group[0]) || (!look.fence && group.length === 1)) return group.map(writeLine);
    const code = group.map(({ runs }) => textOf(runs)).join("\n").replace(/^\n/, "");
    return (prefix && `${prefix}\n`) + codeBlock(code, look.language);
  }).join("\n");
}
