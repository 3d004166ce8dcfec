// Puts the cells of a pasted table into rows of equal length. A merged cell leaves its other places empty.

import { numberOf, tagsIn, textIn } from "./html.js";
import { isHidden } from "./look.js";
/** @import { Tag } from "./html.js" */

/** The places that each cell may add by merging, on average. It bounds the grid by the size of the HTML. */
const PLACES_PER_CELL_MAX = 30;

/** @param {Tag} tag @param {RegExp} names */
const shownIn = (tag, names) =>
  tagsIn(tag, (one) => isHidden(one) || names.test(one.name)).filter((one) => !isHidden(one));

/** @param {Tag} cell @param {string} name */
const spanOf = (cell, name) => Math.max(numberOf(cell, name) ?? 1, 1);

/** @param {Tag} table */
export const rowsOf = (table) => shownIn(table, /^tr$/);

/** Undefined if the table only lays out a page or a mail, or has one column. @param {Tag} table */
export function gridOf(table) {
  if (table.attributes.get("role") === "presentation" || shownIn(table, /^table$/).length) return undefined;
  const rows = rowsOf(table).map((row) => shownIn(row, /^t[dh]$/));
  const widthMax = rows.flat().length * PLACES_PER_CELL_MAX / rows.length;
  /** For each column, the first row that no cell from above covers. @type {number[]} */
  const freeFrom = [];
  /** @type {(Tag | undefined)[][]} */
  const grid = rows.map(() => []);
  const filled = new Set();

  for (const [row, cells] of rows.entries()) {
    let column = 0;
    for (const cell of cells) {
      while (freeFrom[column] > row) column += 1;
      grid[row][column] = cell;
      if (textIn(cell).trim()) filled.add(column);

      const end = column + spanOf(cell, "colspan");
      if (end > widthMax) return undefined;
      for (; column < end; column += 1) freeFrom[column] = row + spanOf(cell, "rowspan");
    }
  }
  return filled.size > 1 ? grid.map((cells) => freeFrom.map((_, column) => cells[column])) : undefined;
}

/** Whether a column's cells below the header stand at the right, as numbers do. @param {(Tag | undefined)[]} column */
export function isAtRight([, ...cells]) {
  const filled = cells.filter((cell) => cell && textIn(cell).trim());
  const aligns = filled.map((cell) => cell?.style.get("text-align") ?? cell?.attributes.get("align"));
  return aligns.length > 0 && aligns.every((align) => align === "right");
}
