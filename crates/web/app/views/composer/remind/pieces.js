// The English pieces of a time, such as "tomorrow" and "at 3pm". It takes them from both ends of a sentence.
// Another language translates each phrase into English first.
// deno-lint-ignore-file texts/untranslated

/** @import { Grammar } from "./phrases.js" */

/** The named groups of the patterns below. @typedef {Record<string, string | undefined>} Parts */
/** @typedef {{ words: string, parts: Parts }} Piece */

export const COUNTS = "one two three four five six seven eight nine ten eleven twelve".split(" ");
export const WEEKDAY = "sun(?:day)?|mon(?:day)?|tue(?:s|sday)?|wed(?:s|nesday)?|thu(?:rs?|rsday)?|fri(?:day)?|" +
  "sat(?:urday)?";
export const MONTH = "jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|" +
  "sep(?:t|tember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?";
export const PART_OF_DAY = "morning|afternoon|evening|night";
/** A count and its unit, such as "20 minutes". */
export const AMOUNT = `(\\d{1,6}(?:\\.\\d+)? ?|(?:half an|an?|${COUNTS.join("|")}) )` +
  "(months?|s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:(?:ou)?rs?)?|d(?:ays?)?|w(?:eeks?)?)(?![a-z])";

const WORDS_MAX = 16;
/** More pieces than this cannot fit together. */
const PIECES_MAX = 6;
const SPAN = `(?<span>${AMOUNT}(?:(?: and)? ?${AMOUNT})*)`;
const DATE = "(?<date>\\d{1,2})(?:st|nd|rd|th)?";
const YEAR = "(?: (?<year>20\\d\\d))?";
const PART = `(?<part>${PART_OF_DAY})`;
const AT = "(?:at |@ ?)";

/** A part of the day may follow each of these. */
const DAYS = [
  "(?<day>(?<near>today|tomorrow|(?:the )?day after tomorrow|next week))",
  `(?<day>(?:on )?(?:the )?${DATE} (?:of )?(?<month>${MONTH})${YEAR})`,
  `(?<day>(?:on )?(?<month>${MONTH}) (?:the )?${DATE}${YEAR})`,
  "(?<day>(?:on )?(?<year>\\d{4})-(?<month>\\d\\d)-(?<date>\\d\\d))",
  "(?<day>on the (?<date>\\d{1,2})(?:st|nd|rd|th))",
  // A bare "sun" is more often the star.
  `(?!sun\\b)(?:on )?(?:(?<which>this|next) )?(?<weekday>${WEEKDAY})`,
];
const EVERY = `(?:every|each)(?: (?<interval>other|[1-9]\\d?|${COUNTS.join("|")}))?`;
export const THROUGH = "(?: ?[-–] ?| (?:to|through|thru) )";
const RANGE = `(?:${WEEKDAY})s?(?:${THROUGH}(?:${WEEKDAY})s?)?`;
const DAY_LIST = `${RANGE}(?:(?: and)? ${RANGE})*|(?:week|work)days?|weekends?`;
const WEEKDAYS = `(?<weekdays>${DAY_LIST})`;
const REPEATS = [
  `(?:every |each |(?=daily))(?<weekdays>daily|(?:week|work)?day) (?:except|but(?: not)?) (?:on )?(?<except>${DAY_LIST})`,
  `${EVERY} (?<unit>day|week|month|quarter|year)s?`,
  `${EVERY} (?:weeks? (?:on )?)?${WEEKDAYS}`,
  `(?:on )?(?=\\w+days|weekends)${WEEKDAYS}`,
  `(?<day>(?:on )?the ${DATE}) of ${EVERY} (?<unit>month)s?`,
  "(?<adverb>daily|everyday|weekly|monthly|quarterly|yearly|annually)",
];
const PATTERNS = [
  ...DAYS.map((day) => `(?<starting>starting )?${day}(?: ${PART})?`),
  ...REPEATS.map((repeat) => `(?<repeat>${repeat})(?: ${PART})?`),
  `(?<repeat>${EVERY}) ${PART}`,
  `(?<day>in ${SPAN}(?: from now)?)`,
  `(?<day>${SPAN} from now)`,
  `(?<day>(?<near>this)) ${PART}`,
  "(?<day>(?<near>to))(?<part>night)",
  `(?:in the|at) ${PART}`,
  `(?<clock>${AT}?(?:12 )?(?<named>noon|midday|midnight))`,
  `(?<clock>${AT}(?<hour>\\d{1,2})(?:[:.](?<minute>\\d\\d))?(?: o['’]?clock)?)`,
  `(?<clock>${AT}?(?<hour>\\d{1,2})(?:[:.](?<minute>\\d\\d))? ?(?<half>[ap]m))`,
  "(?<clock>(?<hour>\\d{1,2}):(?<minute>\\d\\d))",
].map((pattern) => new RegExp(`^(?:${pattern})$`));

/** @param {string} words @param {Grammar} grammar @returns {Piece | undefined} */
function pieceOf(words, grammar) {
  const phrase = grammar.toEnglish(words);
  const groups = phrase && PATTERNS.map((pattern) => pattern.exec(phrase)?.groups).find(Boolean);
  if (!groups) return;

  return { words, parts: Object.fromEntries(Object.entries(groups).filter(([, part]) => part)) };
}

/** @param {RegExpExecArray[]} words */
function rangeOf(words) {
  const last = words.at(-1);
  return { start: words[0]?.index ?? 0, end: last ? last.index + last[0].length : 0 };
}

/**
 * Removes pieces from one end of `words`, and prefers long ones.
 * @param {RegExpExecArray[]} words @param {"start" | "end"} side @param {Grammar} grammar
 */
function take(words, side, grammar) {
  const pieces = [];
  let count = Math.min(WORDS_MAX, words.length);

  while (count > 0 && pieces.length < PIECES_MAX) {
    const from = side === "start" ? 0 : words.length - count;
    const { start, end } = rangeOf(words.slice(from, from + count));
    const piece = pieceOf(words[0].input.slice(start, end), grammar);
    if (piece) {
      pieces.push(piece);
      words.splice(from, count);
      count = Math.min(WORDS_MAX, words.length);
    } else {
      count -= 1;
    }
  }
  return pieces;
}

/** The pieces at both ends, and the range of the text between them. @param {string} sentence @param {Grammar} grammar */
export function splitPieces(sentence, grammar) {
  const words = [...sentence.matchAll(grammar.word ?? /\S+/g)];
  const before = take(words, "start", grammar);
  const behind = take(words, "end", grammar);

  return { grammar, before, behind, ...rangeOf(words) };
}
