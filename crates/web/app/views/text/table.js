// Draws the rows of a table. It scrolls sideways, also by keyboard.

/** @import { Block, Span, Table } from "../../text/parts.js" */
/** @import { Options } from "./spans.js" */
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import * as tables from "../../text/tables.js";
import { drawSpans } from "./spans.js";

export const withTables = tables.withTables;

/** A long table has several portions, and each repeats the header. @param {Table} table @param {Block[]} rows @param {Options} options */
export function drawTable({ head, aligns }, rows, options) {
  const row = (/** @type {Span[][]} */ cells) => {
    const cell = (/** @type {Span[]} */ spans, /** @type {number} */ at) =>
      h(
        cells === head && spans.length ? "th" : "td",
        { "data-align": aligns[at] },
        h("div", { dir: "auto" }, drawSpans(spans, options)),
      );
    return h("tr", null, cells.map(cell));
  };
  const body = rows.map(({ cells = [] }) => cells).filter((cells) => cells !== head);
  return h(
    "div",
    { class: "grid-table", ...!options.inert && { role: "group", "aria-label": t("Table"), tabindex: 0 } },
    h("table", null, h("thead", null, row(head)), h("tbody", null, body.map(row))),
  );
}
