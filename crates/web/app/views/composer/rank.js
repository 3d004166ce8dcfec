// Decides when suggestions appear, and in which order.

import { EMOJI_LETTER } from "../../text/emoji-names.js";
import { isInCodeBlock } from "../../text/escape.js";
import { fold } from "../../text/found.js";

/** @typedef {{ sign: "@" | "#" | ":" | "/", typed: string, from: number }} Token */
/**
 * @typedef {object} Candidate
 * @property {string} name The handle, or the channel's name.
 * @property {string} [title]
 * @property {number} nearness Among matches of the same kind, a higher number comes first.
 */

// Scripts without spaces have a mention right behind a letter.
const NAME =
  /(?:^|[\s([{"'*_~\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}、。，])([@＠#＃])([\p{L}\p{M}\p{N}_.-]*)$/u;
// A first name and the beginning of a surname.
const FULL_NAME = /(?:^|\s)(@)([\p{L}\p{M}-]+ [\p{L}\p{M}-]+)$/u;
// Two characters in lower case, so that `:D`, `:p` and `:DD` stay.
// One Chinese character is a word. A Japanese keyboard types the wide colon.
const EMOJI = new RegExp("(?:^[+]?|[\\s([{、。])([:：])(?!_)(" + EMOJI_LETTER + "{2,}|\\p{sc=Han})$", "u");
const TOKEN_LENGTH_MAX = 80;

/** The name that is being typed at the caret. @param {string} before @returns {Token | undefined} */
export function tokenAtEnd(before) {
  if (/^\/[^\s/]{0,40}$/.test(before)) return { sign: "/", typed: before.slice(1), from: 0 };
  const end = before.slice(-TOKEN_LENGTH_MAX);
  const [, sign, typed = ""] = end.match(NAME) ?? end.match(EMOJI) ?? end.match(FULL_NAME) ?? [];
  if (!sign) return undefined;
  const isInCode = before.slice(before.lastIndexOf("\n") + 1).replaceAll("```", "").split("`").length % 2 === 0;
  if (isInCode || isInCodeBlock(before)) return undefined;
  return { sign: /** @type {Token["sign"]} */ (sign.normalize("NFKC")), typed, from: before.length - typed.length - 1 };
}

/** The kinds of matches, the best first. */
export const MATCH = { exact: 0, beginning: 1, inside: 2, none: 3 };

/** @param {Candidate} candidate @param {string} typed */
function matchOf({ name, title = "" }, typed) {
  const texts = [fold(name), fold(title)];
  if (texts[0] === typed) return MATCH.exact;
  const words = texts.flatMap((text) => [text, ...text.split(/[\s._-]+/)]);
  if (words.some((word) => word.startsWith(typed))) return MATCH.beginning;
  return !typed.includes(" ") && texts.some((text) => text.includes(typed)) ? MATCH.inside : MATCH.none;
}

/**
 * The candidates that match, the best first.
 * @template {Candidate} T
 * @param {T[]} candidates
 * @param {string} text
 */
export function ranked(candidates, text) {
  const typed = fold(text);
  const begins = (/** @type {Candidate} */ one) => Number(one.name.startsWith(typed));
  return candidates
    .map((one) => ({ ...one, match: matchOf(one, typed) }))
    .filter((one) => one.match !== MATCH.none)
    .sort((a, b) =>
      a.match - b.match || b.nearness - a.nearness || begins(b) - begins(a) || (a.name < b.name ? -1 : 1)
    );
}
