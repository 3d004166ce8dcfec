// German times. `phrases.js` explains the rules.
// deno-lint-ignore-file texts/untranslated

import {
  ANY_DAY,
  anyOf,
  clock,
  DAY_NAMES,
  doubts,
  each,
  MONTH_NAMES,
  NUMBERS,
  translator,
  wholeWords,
} from "./phrases.js";
/** @import { Grammar } from "./phrases.js" */

const DAYS = "montag dienstag mittwoch donnerstag freitag samstag|sonnabend sonntag";
const MONTHS =
  "jan(?:uar|ner)? feb(?:ruar)? mae?rz apr(?:il)? mai juni juli aug(?:ust)? sep(?:t|tember)? okt(?:ober)? nov(?:ember)? dez(?:ember)?";
const COUNTS = "ein(?:s|e[mr])? zwei drei vier fue?nf sechs sieben acht neun zehn elf zwoe?lf";
const PART = "morgen|fruh|vormittag|mittag|nachmittag|abend|nacht";
const UNIT =
  "sekunden?|min(?:uten?)?|std|(?:viertel)?stunden?|tag(?:en?)?|wochen?|monat(?:s|en?)?|quartals?|jahr(?:e[ns]?)?";
const TOUCHING = "ab|bis|vor|nach|gegen|oder|und|au(?:ß|ss)er|halb|viertel|spater|fruher|mo|di|mi|do|fr|sa|so";

/** @type {Grammar} */
export const GERMAN = {
  examples: [
    "mich in 20 Minuten Ada anrufen",
    "#team Stand-up jeden Werktag um 9:30",
    'mich am 9. April um 15 Uhr "Termin am Montag planen"',
  ],
  toEnglish: translator([
    [`(${anyOf(DAYS)})(${PART})`, "$1 $2"],
    [`(?:immer )?(${anyOf(DAYS)}|werktag|wochentag)s`, "jeden $1"],
    ["(?<=(?:tag|woch|und) )jeden", ""],
    ["(alle \\w+ wochen) jeden", "$1"],
    ["einer halben stunde", "30 MINUTES"],
    ["einer viertelstunde", "15 MINUTES"],
    ...each(DAYS, DAY_NAMES),
    ...each(MONTHS, MONTH_NAMES),
    ...each(COUNTS, NUMBERS),
    [`(?<=(?:heute|jeden|${ANY_DAY}) )(?:morgen|frue?h)|(?<=morgen )frue?h|(?<!am )vormittag`, "MORNING"],
    ["morgens|vormittags|am (?:morgen|vormittag)|(?<=uhr )frue?h", "IN THE MORNING"],
    ["nachmittags|am nachmittag", "IN THE AFTERNOON"],
    ["abends|am abend", "IN THE EVENING"],
    ["(?:am )?mittags?", "AT NOON"],
    ["(?:um )?mitternacht", "AT MIDNIGHT"],
    ...each("nachmittag abend nacht nachts", ["AFTERNOON", "EVENING", "NIGHT", "AT NIGHT"]),
    ...each("heute morgen ue?bermorgen", ["TODAY", "TOMORROW", "DAY AFTER TOMORROW"]),
    ["um halb (1[0-2]|[1-9])", (_, hour) => `um ${Number(hour) - 1 || 12}:30`],
    ["(?:um |(?=[\\d:.]+ ?uhr|\\d+:))(\\d{1,2})(?:[:.](\\d\\d))?(?: ?uhr)?", clock(6)],
    [
      "(\\d{1,2})\\.(\\d{1,2})\\.(20\\d\\d)?",
      (all, day, month, year = "") => `${day} ${MONTH_NAMES[Number(month) - 1] ?? all} ${year}`,
    ],
    ["(\\d{1,2})\\.", "THE $1TH"],
    ["jede[ns] monats", "OF EVERY MONTH"],
    ["jede[ns]? zweiten?", "EVERY 2"],
    ...each("tae?glich woe?chentlich monatlich jae?hrlich", ["EVERY DAY", "EVERY WEEK", "EVERY MONTH", "EVERY YEAR"]),
    ...each("sekunden? min(?:uten?)? stunden?|std tag(?:en?)?", ["SECONDS", "MINUTES", "HOURS", "DAYS"]),
    ...each("wochen? monat(?:en?)? quartal jahr(?:en?)?", ["WEEK", "MONTH", "QUARTER", "YEAR"]),
    ...each("(?:werk|wochen|arbeits)tag wochenende", ["WEEKDAY", "WEEKEND"]),
    ...each("jede[ns]?|alle (?:nae?chst|kommend)e[nmr]? diese[nm]", ["EVERY", "NEXT", "THIS"]),
    ...each("ab am|de[nm] in und", ["STARTING", "ON", "IN", "AND"]),
  ]),
  leftoverIn: doubts({
    anywhere: [
      `gestern|(?:${PART})s?|mitternacht|feierabend|(?:werk|wochen|arbeits|feier)tag\\w*|(?:wochen|monats|jahres)(?:ende|anfang)`,
      "(?:stund|tag|\\w*wochent|monat|\\w*jahr)lich|(?:zu|an|vor|nach) (?:ostern|weihnachten)|(?:vor|nach) dem \\w*essen|\\w+er zeit",
      `(?:\\d+|in \\w+|${
        anyOf(COUNTS)
      }|paar|halben|alle|des|(?:jed|dies|letzt|\\w*nae?chst|kommend)e\\w?) ?(?:${UNIT})`,
      `(?:im|ab|bis|anfang|mitte|ende|\\d+\\.?|\\w+ten) ?${anyOf(MONTHS)}|(?:am|kw) ?\\d+|am (?:ersten|letzten)`,
      `(?:um|gegen|ab|bis|halb) (?:\\d+|viertel|${anyOf(COUNTS)})|\\d+ ?(?:uhr|mal)`,
    ],
    before: `${TOUCHING}|fur|vo[nm]|zum|seit|am|(?:jed|erst|zweit|dritt|viert|letzt|ue?bernae?chst)e\\w?`,
    behind: `${TOUCHING}|${anyOf(COUNTS.replace(/^\S+ /, ""))}|im monat`,
  }),
  timeWords: wholeWords(`um \\d+|\\d+ ?uhr|heute|(?:ue?ber)?morgen|${anyOf(DAYS)}(?:${PART})?s?`),
  lead: /^(daran,?( dass)?|dass|an(?= d(?:as|ie|en) ))(\s+|$)/i,
};
