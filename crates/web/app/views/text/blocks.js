// Groups the lines of a text into paragraphs, lists and quotes.

/** @import { Child } from "../../lib/dom.js" */
/** @import { Block } from "../../text/parts.js" */
/** @import { Options } from "./spans.js" */
import { h } from "../../lib/dom.js";
import { lazy } from "../../lib/lazy.js";
import { CodeBlock } from "./code.js";
import { foldedCode } from "./portions.js";
import { drawSpans } from "./spans.js";

const DEPTH_MAX = 5;

export const tables = lazy(() => import("./table.js"), "views/text/table.css");

/**
 * Splits the blocks wherever `isSame` is false for the first of a run and a later one.
 * @param {Block[]} blocks
 * @param {(first: Block, next: Block) => boolean} isSame
 */
function runs(blocks, isSame) {
  /** @type {Block[][]} */
  const all = [];
  for (const block of blocks) {
    const last = all.at(-1);
    if (last && isSame(last[0], block)) last.push(block);
    else all.push([block]);
  }
  return all;
}

/** @param {Block} first @param {Block} next */
const isOneElement = (first, next) => first.kind === next.kind && first.kind !== "code" && first.table === next.table;

/**
 * An item with more indent than the one before belongs to it.
 * @param {Block[]} items
 * @param {Options} options
 * @param {number} depth
 * @returns {Child[]}
 */
function lists(items, options, depth) {
  /** @param {Block} first @param {Block} next */
  const isBelow = (first, next) => depth < DEPTH_MAX && next.indent > first.indent + 1;
  /** @param {Block[]} family */
  const item = ([{ label, spans }, ...below]) =>
    h("li", { value: Number(label) || undefined }, drawSpans(spans, options), lists(below, options, depth + 1));
  return runs(items, (first, next) => isBelow(first, next) || !first.label === !next.label)
    .map((list) => h(list[0].label ? "ol" : "ul", { dir: "auto" }, runs(list, isBelow).map(item)));
}

/**
 * The browser gives each line of a paragraph its own direction: see `unicode-bidi` in the style sheet.
 * @param {Block[]} lines
 * @param {Options} options
 */
function paragraph(lines, options) {
  const content = lines.map(({ spans }, index) => [index > 0 && "\n", drawSpans(spans, options)]);
  return h("div", { class: "lines" }, content, !lines[lines.length - 1].spans.length && "\n");
}

/**
 * @param {Block[]} portion
 * @param {Options & { isFolded: boolean }} options
 * @returns {Child[]}
 */
export function drawBlocks(portion, options) {
  /** @param {Block[]} run */
  const draw = (run) => {
    const [{ kind, label, spans, table }] = run;
    if (table) return tables()?.drawTable(table, run, options);
    if (kind !== "code") return kind === "item" ? lists(run, options, 1) : paragraph(run, options);
    const code = spans[0].text;
    const shown = options.isFolded ? foldedCode(portion, run[0]) : code;
    return h(CodeBlock, { code, shown, language: label, words: options.words, inert: options.inert });
  };
  return runs(portion, (first, next) => first.quoted === next.quoted).map((part) => {
    const content = runs(part, isOneElement).map(draw);
    return part[0].quoted ? h("blockquote", { dir: "auto" }, content) : content;
  });
}
