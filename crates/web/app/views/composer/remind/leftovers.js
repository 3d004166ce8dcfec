// Finds words that may belong to a reminder's time, but that no piece has taken. A doubtful word counts, because
// the user can correct a refused command, but may not notice a wrong time.
// deno-lint-ignore-file texts/untranslated

import { AMOUNT, COUNTS, MONTH, PART_OF_DAY, WEEKDAY } from "./pieces.js";

/** A match is whole words, so "Monday's" and "monday.com" are none. @param {string[]} forms */
const anywhere = (forms) =>
  new RegExp(`(?<=^|[\\s(,/*_~@–-])(?:${forms.join("|")})(?=$|[\\s)/*_~–-]|[,.:;!?](?:\\W|$))`, "i");

const COUNT = `${COUNTS.join("|")}|(?:thir|four|fif|six|seven|eigh|nine)teen|twenty|thirty|forty|fifty|sixty|ninety`;
const ORDINAL = "first|second|third|[a-z]*(?:four|fif|six|seven|eigh|nin|ten|twelf|teen|tie)th|(?:twenty|thirty)-\\w+";
const ZONE_NAME = "utc|gmt|[ecmp][sd]t|[cew]es?t|[bjk]st|(?:a[ecw]|nz)[sd]t";
const PERIOD = "(?:day|week|weekend|fortnight|month|quarter|year)s?";
const UNIT = `${PERIOD}|(?:sec|second|min|minute|hr|hour|wk|mo|yr)s?`;
const HALF = "[ap]\\.?m\\.?";
const NEAR = "at|around|by|before|after|until|till";

export const REPEAT = anywhere([
  `(?:every|each) (?:other |\\d+ |(?:${COUNT}) )?(?:${UNIT}|${WEEKDAY}|${PART_OF_DAY}|\\w+days?|\\d+\\w*)`,
  "(?<!\\b(?:the|an?|my|our|your) )(?:hourly|daily|nightly|(?:bi)?weekly|fortnightly|monthly|quarterly|yearly|annually)",
  `everyday|(?:mon|tues|wednes|thurs|fri|satur|sun|week|work)days|weekends|(?:${PART_OF_DAY})s`,
]);

const ZONE = new RegExp(
  `(?<=(?:\\d ?${HALF}|\\d:\\d\\d|\\bat \\d\\d?|\\bnoon|\\bmidnight),? \\(?)` +
    `(?:(?:${ZONE_NAME})(?:[+-][\\d:]+)?|[ecmp]t|ist|[+-]\\d\\d:?\\d\\d|(?:america|asia|europe)/\\w+|` +
    "(?:eastern|central|mountain|pacific)(?: time)?|(?!to |that |about |\\w+ (?:my|the) )(?:[a-z]+ ){1,2}time)\\b",
  "i",
);

const TIME_WORDS = anywhere([
  // Days, with common misspellings.
  "today|tonight|tonite|yesterday|tom+or+ow?|tmrw?|tmw|2mor+ow?|(?:mon|tu|we|th|fr|sat|sun)[a-z]*day",
  `(?!sun\\b|sat\\b)(?:${WEEKDAY})|(?:on|next|this) (?:sun|sat)`,
  `(?:next|this|last|coming|following|(?:end|start|beginning|middle) of(?: the)?|(?:at|on|over) the) ${PERIOD}`,
  "next (?:hour|wk|mo|yr)",
  `(?:\\d+|${COUNT}) times|(?:except|but not)(?: on)? holidays`,
  `(?:on|for|${NEAR}) (?:christmas|xmas|easter|new year\\S*|thanksgiving|halloween)`,
  // Dates.
  `(?:in|on|of|next|this|early|mid|late|${NEAR})[ -](?:${MONTH})`,
  `(?:${MONTH})\\.?[ -]?\\d+\\w*|\\d+(?:st|nd|rd|th|\\.)?[ -]?(?:${MONTH})`,
  "\\d{1,4}/\\d{1,2}(?:/\\d{1,4})?|\\d{1,4}-\\d{1,2}-\\d\\S*|\\d{1,2}\\.\\d{1,2}\\.(?:\\d{4})?",
  "(?:on|the) \\d{1,2}(?:st|nd|rd|th)|on \\d{1,2}(?:[.-]\\d{1,2})?|in 20\\d\\d",
  `on the (?:${ORDINAL})|(?:${MONTH}) (?:the )?(?:${ORDINAL})|(?:${ORDINAL}) (?:${MONTH})`,
  // Times of day.
  `(?:${NEAR}|between) (?:\\d{1,4}(?:[:.h]\\d*)?|${COUNT}|half|(?:a )?quarter)|@ ?\\d{1,2}|at\\d\\w*`,
  `${ZONE_NAME}|^\\d{1,2}\\.[0-5]\\d|\\d{1,2}\\.[0-5]\\d$`,
  `\\d[\\d:.]* ?(?:${HALF}|ish)|\\d{1,2}(?::\\d\\d)+[ap]?|\\d{1,2}(?:[ap]|h\\d\\d)|o['’]?clock`,
  `${PART_OF_DAY}|noon|midday|midnight|lunchtime|bedtime|eo[dwm]|cob|first thing`,
  `(?:${NEAR}|during|over) (?:breakfast|lunch|dinner|dawn|dusk|sunrise|sunset)|(?:before|after) (?:work|school|bed)`,
  // Spans. "For 20 minutes" tells how long, and not when.
  `(?<!\\bfor )(?:\\d[\\d.]* ?(?:${UNIT}|[hdw])|(?:${COUNT}|an?|few|couple(?: of)?) (?!second )(?:${UNIT}))`,
  `for (?:\\d+|${COUNT}|a) ${PERIOD}|in (?:${AMOUNT})+`,
]);

/** These words change a time that they touch: "the Friday after", "before Monday", "tomorrow 3". */
const TOUCHING =
  `${NEAR}|from|starting|except|through|past|or|and|between|next|last|every|each|early|late|later|earlier|sun|sat|${PERIOD}|` +
  `${HALF}|${COUNT}|\\d{1,2}(?:[.:-]\\d{1,2})?(?:st|nd|rd|th)?|[012]?\\d(?:00|15|30|45)|20[2-9]\\d`;
const BEFORE_TIME = new RegExp(`(?<=^|\\s)(?:${TOUCHING}|the|an?|of|for|to|about|since|following|coming)(?=,?$)`, "i");
const BEHIND_TIME = new RegExp(
  `^(?:(?:${TOUCHING}|in|on|of|when|${MONTH}|to (?:\\d{1,2}|${WEEKDAY}))(?=[\\s,]|$)|` +
    // One word between the time and "to" belongs to the time, unless it is a verb.
    "(?!(?:to|that|about|go|talk|speak|write|reply|respond|listen|remember)\\b)[^\\s\\ufffc]+(?= to ))",
  "i",
);

/** The name of a time zone behind a clock time. @param {string} sentence */
export const zoneIn = (sentence) => ZONE.exec(sentence)?.[0];

/** Quotations in the text are masked with U+FFFC. @param {string} text @param {{ followsTime: boolean, precedesTime: boolean }} place */
export function leftoverIn(text, { followsTime, precedesTime }) {
  const patterns = [REPEAT, TIME_WORDS];
  if (followsTime) patterns.push(BEHIND_TIME);
  if (precedesTime) patterns.push(BEFORE_TIME);

  return patterns.map((pattern) => pattern.exec(text)?.[0]).find(Boolean);
}
