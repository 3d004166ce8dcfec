// The grammar of English times, and the tools from which the other languages make theirs.
//
// A language has rules that replace its words by English ones in capitals. The rules see lower case without accents, so
// none matches another's result. A phrase with a word that no rule knows is no piece of a time.
// deno-lint-ignore-file texts/untranslated

import { leftoverIn } from "./leftovers.js";

/** @typedef {{ followsTime: boolean, precedesTime: boolean }} Sides */
/**
 * @typedef {object} Grammar
 * @property {string[]} examples a single reminder, a repeating one, and one with quotes
 * @property {(words: string) => string} toEnglish gives "" for words that cannot be a piece
 * @property {(text: string, sides: Sides) => string | undefined} leftoverIn finds words that may belong to the time
 * @property {RegExp} timeWords name a time in a sentence of any language
 * @property {RegExp} lead joins the text to the command, like "to"
 * @property {RegExp} [word] for a script without blanks
 */
/** A pattern, and its replacement. @typedef {[string, string | ((...groups: string[]) => string)]} Rewrite */

const PHRASE_LENGTH_MAX = 120;
export const DAY_NAMES = "MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY".split(" ");
export const MONTH_NAMES = "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC".split(" ");
export const ANY_DAY = DAY_NAMES.join("|");
export const NUMBERS = MONTH_NAMES.map((_, index) => String(index + 1));
/** Clock times and dates in digits, and time zones. */
const DIGITS =
  "\\d{1,2}(?::\\d\\d|h\\d*| ?[ap]m)|\\d{1,4}[/-]\\d{1,2}|\\d{1,2}\\.\\d{1,2}\\.(?:\\d{4})?|utc|gmt|mes?z|[jp][sd]t";

/** Lower case, without accents and wide forms. It keeps the length. @param {string} text */
const folded = (text) =>
  text.replace(/[^ -@a-z]/g, (sign) => {
    const plain = sign.normalize("NFKD").replace(/[\u0300-\u036f]/g, "").toLowerCase();
    return plain.length === 1 ? plain.replace("’", "'") : sign;
  });

/** @param {string} pattern @param {string} [flags] */
export const wholeWords = (pattern, flags) => new RegExp(`(?<!\\w)(?:${pattern})(?!\\w|['.]\\w)`, flags);

/** The first match, as it was typed. @param {string} text @param {RegExp[]} patterns */
export function findIn(text, patterns) {
  const plain = folded(text);
  const found = patterns.map((pattern) => pattern.exec(plain)).find(Boolean);
  return found ? text.slice(found.index, found.index + found[0].length) : undefined;
}

/** One rule for each of the words, which blanks separate. @param {string} words @param {string[]} english @returns {Rewrite[]} */
export const each = (words, english) => words.split(" ").map((word, index) => [word, english[index]]);

/** A pattern for any of the words, which blanks separate. @param {string} words */
export const anyOf = (words) => `(?:${words.replaceAll(" ", "|")})`;

/** From `exactFrom` on, an hour is one of 24. An earlier one is in the afternoon. @param {number} exactFrom */
export const clock = (exactFrom) => (/** @type {string} */ _, /** @type {string} */ hour, minute = "0") =>
  ` AT ${Number(hour) >= exactFrom ? hour.padStart(2, "0") : hour}:${minute.padStart(2, "0")} `;

/** @param {Rewrite[]} rules @param {(pattern: string, flags: string) => RegExp} compile @returns {Grammar["toEnglish"]} */
export function translator(rules, compile = wholeWords) {
  const compiled = rules.map(([pattern, english]) => ({ pattern: compile(pattern, "g"), english }));

  return (words) => {
    if (words.length > PHRASE_LENGTH_MAX) return "";

    let phrase = folded(words).replace(/[,!:](?=\s|$)|(?<!\d)\.(?=\s|$)/g, "").replace(/\s+/g, " ");
    for (const { pattern, english } of compiled) phrase = phrase.replace(pattern, /** @type {string} */ (english));
    return /[^A-Z\d :.-]/.test(phrase) ? "" : phrase.replace(/ +/g, " ").replace(/\.$/, "").trim().toLowerCase();
  };
}

/**
 * The words of `anywhere` are always in doubt, and the others only `before` or `behind` a time.
 * @param {{ anywhere: string[], before: string, behind: string }} words
 * @param {(pattern: string) => RegExp} compile
 * @returns {Grammar["leftoverIn"]}
 */
export function doubts({ anywhere, before, behind }, compile = wholeWords) {
  const always = [compile(anywhere.join("|")), wholeWords(DIGITS)];
  const number = "(?<![\\d.])(?:\\d{1,2}(?:\\.\\d{0,2})?|20\\d\\d)(?!\\d)";
  const last = compile(`(?:${before}|${number})(?=,?$)`);
  const first = compile(`^(?:${behind}|${number}|cest|cet(?=$|,)|est(?!-))`);

  return (text, { followsTime, precedesTime }) =>
    findIn(text, [...always, ...followsTime ? [first] : [], ...precedesTime ? [last] : []]);
}

/** @param {string} word */
const normalized = (word) => word.toLowerCase().replace(/([ap])\.m\b/, "$1m").replace(/[,.!:]{1,3}$/, "");

/** @type {Grammar} */
export const ENGLISH = {
  examples: [
    "me to call Ada in 20 minutes",
    "#team stand-up every weekday at 9:30",
    'me "plan the Monday call" on April 9 at 3pm',
  ],
  toEnglish: (words) => words.split(/\s+/).map(normalized).join(" "),
  leftoverIn,
  timeWords: wholeWords(`at (?:\\d{1,2}|noon)|today|tonight|tomorrow|${ANY_DAY.toLowerCase()}`),
  lead: /^(to|that|about)(\s+|$)/i,
};
