// Finds the tables of GitHub's Markdown among the lines of a text. Only the web app does: for the server they stay lines.

/** @import { Block, Table } from "./parts.js" */
import { spansOf, tokensOf } from "./inline.js";
import { isDelimiter, span } from "./parts.js";
import { asShown } from "./shown.js";

export const COLUMNS_MAX = 30;
export const ROW_LENGTH_MAX = 2_000;

/** The markup of each cell. A bar in code, in a link with a label, or behind a backslash splits nothing. @param {string} source */
function cellsOf(source) {
  const line = source.trim();
  const whole = tokensOf(line).filter(({ start }) => "`<[".includes(line[start]));
  const bars = [...line.matchAll(/\|/g)].map(({ index }) => index)
    .filter((at) => line[at - 1] !== "\\" && !whole.some(({ start, end }) => start < at && at < end));
  const cells = [-1, ...bars].map((at, place) => line.slice(at + 1, bars[place]).trim().replaceAll("\\|", "|"));
  return cells.slice(Number(bars[0] === 0), bars.at(-1) === line.length - 1 ? -1 : undefined);
}

/** @param {Block | undefined} block @param {Block} header */
const fits = (block, header) =>
  block?.source !== undefined && block.source.length <= ROW_LENGTH_MAX && block.quoted === header.quoted;

/** @param {Block} header @param {Block | undefined} delimiter @returns {Table | undefined} */
function tableAt(header, delimiter) {
  if (!delimiter || !isDelimiter(delimiter) || !fits(header, header) || !fits(delimiter, header)) return;
  const [names, dashes] = [header, delimiter].map(({ source }) => cellsOf(source ?? ""));
  if (names.length !== dashes.length || names.length > COLUMNS_MAX || !dashes.every((one) => /^:?-+:?$/.test(one))) {
    return;
  }
  return {
    head: names.map((name) => asShown(spansOf(name))),
    aligns: dashes.map((one) => !one.endsWith(":") ? "start" : one.startsWith(":") ? "center" : "end"),
  };
}

/** Surplus cells join the last one, so that no text is hidden. @param {Block} block @param {Table} table */
function fitted({ source = "" }, { head }) {
  const cells = cellsOf(source);
  return head.map((_, at) => asShown(spansOf(at === head.length - 1 ? cells.slice(at).join(" | ") : cells[at] ?? "")));
}

/**
 * The same blocks without the delimiter rows. Each row has `table` and `cells`, and a span for each cell's share of a portion.
 * @param {Block[]} blocks
 */
export function withTables(blocks) {
  /** @type {Block[]} */
  const all = [];
  /** @type {Table | undefined} */
  let table;
  for (let at = 0; at < blocks.length; at++) {
    const block = blocks[at];
    const isRow = table && fits(block, blocks[at - 1]);
    if (!isRow) table = tableAt(block, blocks[at + 1]);
    if (!table) {
      all.push(block);
      continue;
    }
    const cells = isRow ? fitted(block, table) : table.head;
    all.push({ ...block, table, cells, spans: cells.flatMap((cell) => [span("text", " "), ...cell]) });
    if (!isRow) at++;
  }
  return all;
}
