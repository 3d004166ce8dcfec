// Classes of characters that decide where markup begins and ends. Mirrors `crates/text/src/letters.rs`.

const LETTER = /[\p{L}\p{N}\p{M}]/u;
const BLANK = /\p{White_Space}/u;
/** Thai to Burmese, Khmer, Japanese and Chinese. */
const UNSPACED = /[\u0e00-\u109f\u1780-\u17ff\u3040-\u30ff\u3400-\u9fff\u{20000}-\u{3ffff}]/u;
/** Korean attaches particles to a word. A variation selector ends an emoji, and a keycap does, too. */
const ATTACHED = /[\uac00-\ud7a3]|\ufe0f|\u20e3/;

/** @param {string} letter */
export function isLetter(letter) {
  if (letter > "z") return LETTER.test(letter);
  return letter >= "a" || (letter >= "A" && letter <= "Z") || (letter >= "0" && letter <= "9");
}

/** @param {string} letter */
export const isBlank = (letter) => letter === " " || ((letter < " " || letter > "~") && BLANK.test(letter));

/** @param {string} letter */
export const isUnspaced = (letter) => UNSPACED.test(letter);

/**
 * Whether a sign beside this character stands within a word.
 * @param {string} letter
 */
export const isOfWord = (letter) =>
  isLetter(letter) && (letter <= "z" || !(isUnspaced(letter) || ATTACHED.test(letter)));

/**
 * The character at an index. The end of the text counts as a blank.
 * @param {string} text
 * @param {number} at
 */
export function letterAt(text, at) {
  return (text.codePointAt(at) ?? 0) > 0xffff ? text.slice(at, at + 2) : text[at] ?? " ";
}

/**
 * The character before an index. The start of the text counts as a blank.
 * @param {string} text
 * @param {number} at
 */
export function letterBefore(text, at) {
  return (text.codePointAt(at - 2) ?? 0) > 0xffff ? text.slice(at - 2, at) : text[at - 1] ?? " ";
}

/**
 * The match of a sticky pattern at an index, or an empty string.
 * @param {RegExp} pattern
 * @param {string} text
 * @param {number} at
 */
export function matchAt(pattern, text, at) {
  pattern.lastIndex = at;
  return pattern.test(text) ? text.slice(at, pattern.lastIndex) : "";
}

/** The entities for signs that could be markup. Converted Markdown and pasted text have them. */
export const SIGN_ENTITY = /&#(42|95|126|96|124|64);/g;

/**
 * Replaces these entities. They do not count in code. It must run before `unescaped`, which may produce one.
 * @param {string} text
 */
export const withSigns = (text) => text.replace(SIGN_ENTITY, (_, code) => String.fromCharCode(code));

/**
 * Replaces Slack's three escapes, once.
 * @param {string} text
 */
export function unescaped(text) {
  return text.includes("&") ? text.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&amp;", "&") : text;
}
