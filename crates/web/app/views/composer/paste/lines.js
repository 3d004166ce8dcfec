// Lays pasted HTML out as the lines that a browser would show. They are as flat as the markup.

import { tagsIn } from "./html.js";
import { isWordMarker, itemPrefix, labelsOf } from "./lists.js";
import { hasGapBelow, isBlock, isHidden, lookOf } from "./look.js";
import { gridOf, isAtRight, rowsOf } from "./tables.js";
/** @import { Tag } from "./html.js" */
/** @import { Look } from "./look.js" */

/** A stretch of text with one look. @typedef {Look & { text: string }} Run */
/** @typedef {{ rows: Run[][][], atRight: boolean[] }} Table */
/** `prefix` has the signs of an item. A line with a table has no runs. @typedef {{ look: Look, prefix: string, runs: Run[], table?: Table }} Line */

const EMOJI = /^(?::[\w+-]+:|\p{Extended_Pictographic}\P{L}*|\p{Regional_Indicator}{2})$/u;

/** Without this, 10 to the power of 3 would read as 103. @param {string} text */
const raised = (text) => text.replace(/[\d+−-]/g, (sign) => "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻"["0123456789+−-".indexOf(sign)]);

/** The text for an emoji that is a picture, and for the box of a task. @param {Tag} tag */
function signOf({ name, attributes }) {
  if (name === "img") return attributes.get("alt")?.match(EMOJI)?.[0] ?? "";
  if (name === "input" && attributes.get("type") === "checkbox") return attributes.has("checked") ? "☑ " : "☐ ";
  return "";
}

class Layout {
  /** @type {Line[]} */
  lines = [];
  /** The line that takes the next text. @type {Line | undefined} */
  #open;
  /** The signs of an item that has no line yet. */
  #prefix = "";
  #hasGap = false;
  /** @type {Map<Tag, string>} */
  #labels = new Map();

  /** @param {Look} look */
  #line(look) {
    if (this.#open) return this.#open;
    const last = this.lines.at(-1);
    const isPlain = !this.#prefix && !look.fence && look.isQuoted === last?.look.isQuoted;
    if (this.#hasGap && isPlain && last?.runs.length) this.lines.push({ look, prefix: "", runs: [] });

    this.#open = { look, prefix: this.#prefix, runs: [] };
    this.lines.push(this.#open);
    this.#prefix = "";
    this.#hasGap = false;
    return this.#open;
  }

  /** @param {Look} look */
  #breakLine(look) {
    this.#line(look);
    this.#open = undefined;
  }

  /** @param {string} source @param {Look} look */
  #addText(source, look) {
    let shown = look.isRaised ? raised(source) : source;
    if (!look.keepsBlanks && !look.fence) {
      shown = shown.replace(/[ \t\r\n]+/g, " ");
      if (this.#open?.runs.at(-1)?.text.endsWith(" ") ?? true) shown = shown.replace(/^ /, "");
    }

    shown.replaceAll("\u00a0", " ").split(/\r\n?|\n/).forEach((text, at) => {
      if (at) this.#breakLine(look);
      if (text) this.#line(look).runs.push({ ...look, bold: look.isHeading || look.bold, text });
    });
  }

  /** Returns false if the table is only a layout. @param {Tag} tag @param {Look} look */
  #addTable(tag, look) {
    const grid = gridOf(tag);
    if (!grid) return false;
    for (const caption of tagsIn(tag, ({ name }) => name === "caption")) this.add(caption, look);

    const looks = rowsOf(tag).map((row) => lookOf(row, look));
    const rows = grid.map((cells, at) => cells.map((cell) => cell ? runsOf(cell, looks[at]) : []));
    this.#line(look).table = { rows, atRight: grid[0].map((_, at) => isAtRight(grid.map((cells) => cells[at]))) };
    return true;
  }

  /** @param {Tag | string} node @param {Look} outer */
  add(node, outer) {
    if (typeof node === "string") return this.#addText(node, outer);
    if (isHidden(node) || isWordMarker(node)) return;
    if (node.name === "br") return this.#breakLine(outer);

    const look = lookOf(node, outer);
    const prefix = look.fence ? "" : itemPrefix(node, look.depth, this.#labels.get(node));
    const isOwnLine = isBlock(node) || node.name === "table";
    if (isOwnLine) this.#open = undefined;
    if (prefix) this.#prefix = prefix;
    if (node.name === "ol") labelsOf(node).forEach(([item, label]) => this.#labels.set(item, label));

    this.#addText(signOf(node), look);
    if (node.name !== "table" || !this.#addTable(node, look)) node.children.forEach((child) => this.add(child, look));

    if (isOwnLine) this.#open = undefined;
    if (prefix) this.#prefix = "";
    if (!look.depth && hasGapBelow(node)) this.#hasGap = true;
  }
}

/** @param {Line} line */
export const isFilled = ({ runs, table }) => Boolean(table) || runs.some(({ text }) => text.trim());

/** The lines without the empty ones at both ends. @param {Tag} tag @param {Look} look */
export function linesOf(tag, look = { depth: 0 }) {
  const layout = new Layout();
  layout.add(tag, look);
  return layout.lines.slice(layout.lines.findIndex(isFilled), layout.lines.findLastIndex(isFilled) + 1);
}

/** A cell has one line. @param {Tag} cell @param {Look} look @returns {Run[]} */
const runsOf = (cell, look) =>
  linesOf(cell, look).filter(isFilled).flatMap((
    { prefix, runs },
  ) => [{ depth: 0, text: ` ${prefix.trimStart()}` }, ...runs]);
