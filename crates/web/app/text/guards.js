// The markup has no escape sign. In a field, invisible guards keep a sign from being markup.

import { tokensOf } from "./inline.js";

/** This guard counts as a letter, so a sign behind it begins no format, item or quote. It is stored. */
export const LITERAL = "\u034f";
/** This guard stands before a sign that is stored as an entity. */
export const KEPT = "\ufe00";
/** A format cannot begin or end inside a word. This blank has no width, and ends the word. */
export const WORD_END = "\u200b";

export const KEPT_SIGN = /\ufe00([*_~`|@])/g;
/** A guard and its sign. */
export const GUARDED = /(\u034f[-*_~>•◦▪(\d]|\ufe00[*_~`|@])/;
const GUARDS = new RegExp(`(?:${WORD_END}(?=${KEPT}))?${GUARDED.source}`, "g");

/** @param {string} text */
export const withoutGuards = (text) => text.replace(GUARDS, (found) => found.slice(-1));

/** The markup of a typed line. Angle brackets and kept signs are escaped when it is sent, so they are none. @param {string} line */
export const markupIn = (line, isLabel = false) =>
  tokensOf(line.replaceAll("<", '"').replace(KEPT_SIGN, "&;"), isLabel).filter(({ spans, run }) => spans || run >= 0);

/** Inline code cannot hold two backticks in a row, so it is split here. */
export const BETWEEN_TICKS = /(?<=`)(?=`)/;

/** The signs around inline code. A blank keeps them apart from a backtick of the code. @param {string} code */
export function ticksAround(code, usual = "`") {
  if (!code.includes("`")) return { open: usual, close: usual };
  return { open: /^ *`/.test(code) ? "`` " : "``", close: /` *$/.test(code) ? " ``" : "``" };
}

/** @param {string} code */
export const fenceFor = (code) => code.includes("```") ? "````" : "```";

let copied = "";

/** The text for other programs. The web app remembers the markup, so that a paste brings its formats back. @param {string} markup */
export function forClipboard(markup) {
  copied = markup;
  return withoutGuards(markup);
}

/** The markup of a pasted text, if this tab has copied it. @param {string} plain */
export const copiedMarkup = (plain) => withoutGuards(plain) === withoutGuards(copied) ? copied : undefined;
