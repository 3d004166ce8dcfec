// The parts of a text. They are flat lists, so no text can make a reader recurse. Mirrors `crates/text/src/parts.rs`.

/**
 * A piece of a line with one meaning and one style.
 * @typedef {object} Span
 * @property {"text" | "code" | "mention" | "channel" | "group" | "emoji" | "date"} kind
 * @property {string} text The piece as plain text, such as `@ada` or `:tada:`.
 * @property {string} target The handle, the channel, the emoji's name, or the seconds of a date.
 * @property {string} link The address that the piece leads to, or an empty string.
 * @property {number} style A sum of `BOLD`, `ITALIC` and `STRUCK`.
 */

/**
 * A line, an item of a list, or a code block. A code block has one span.
 * @typedef {object} Block
 * @property {"line" | "item" | "code"} kind
 * @property {boolean} quoted
 * @property {number} indent The blanks before an item.
 * @property {string} label The number of an item, or the language of a code block. It may be empty.
 * @property {Span[]} spans
 * @property {string} [source] The markup of a line that has a bar, and so may be a row of a table.
 * @property {Table} [table] Only `withTables` sets this and `cells`.
 * @property {Span[][]} [cells]
 */

/** @typedef {{ head: Span[][], aligns: ("start" | "center" | "end")[] }} Table */

/** Whether a line is like `|---|--:|`, which follows the header of a table. @param {Block} block */
export const isDelimiter = ({ source }) => Boolean(source && /^[ |:-]+$/.test(source) && source.includes("-"));

export const BOLD = 1;
export const ITALIC = 2;
export const STRUCK = 4;

/**
 * @param {Span["kind"]} kind
 * @param {string} text
 * @returns {Span}
 */
export const span = (kind, text, target = "", link = "") => ({ kind, text, target, link, style: 0 });
