// French times. `phrases.js` explains the rules.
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

const DAYS = "lundis? mardis? mercredis? jeudis? vendredis? samedis? dimanches?";
const MONTHS =
  "janv(?:ier)? fevr?(?:ier)? mars avr(?:il)? mai juin juil(?:let)? aout septembre oct(?:obre)? nov(?:embre)? dec(?:embre)?";
const COUNTS = "une? deux trois quatre cinq six sept huit neuf dix onze douze";
const UNIT = "(?:seconde|min|minute|heure|jour|semaine|moi|trimestre|an|annee)s?";
const TOUCHING =
  "avant|apres|vers|entre|ou|et|sauf|moins|jusqu'au?|prochaine?|derniere?|suivante?|lun|mar|mer|jeu|ven|dim";

/** @type {Grammar} */
export const FRENCH = {
  examples: [
    "moi d’appeler Ada dans 20 minutes",
    "#equipe point chaque jour ouvré à 9h30",
    'moi "préparer la réunion de lundi" le 9 avril à 15h',
  ],
  toEnglish: translator([
    ["une demi-heure", "30 MINUTES"],
    ["un quart d'heure", "15 MINUTES"],
    ["(?:(?:tous les jours|chaque jour) )?(?:en semaine|du lundi au vendredi)", "EVERY WEEKDAY"],
    ["jours? (?:ouvres?|de semaine)", "WEEKDAY"],
    ["(?:la )?semaine prochaine", "NEXT WEEK"],
    ["une? (\\w+) sur deux", "EVERY 2 $1"],
    ...each(DAYS, DAY_NAMES),
    ...each(MONTHS, MONTH_NAMES),
    ...each(COUNTS, NUMBERS),
    [`(${ANY_DAY}) prochain`, "NEXT $1"],
    // Alone, "le lundi" may mean each Monday.
    [`(?<=semaines? )le(?= (?:${ANY_DAY}))`, "ON"],
    [
      "dans (\\d+) ?(?:h|heures?)(?: ?(\\d\\d)$)?",
      (_, hours, minutes) => `IN ${hours} HOURS ${minutes ? `${minutes} MINUTES` : ""}`,
    ],
    ["(?<=(?:h|heures?) )et demie", "30"],
    ["(?:a |(?=\\d+ ?(?::|h(?!e))))(\\d{1,2}) ?(?:heures?|h|:) ?(\\d\\d)?", clock(0)],
    ["(?:de |dans )?l'apres-midi", "IN THE AFTERNOON"],
    ["(?:du|le|au) (matin|soir)", "IN THE $1"],
    ...each("apres-midis? matins? soirs? midi minuit", ["AFTERNOON", "MORNING", "EVENING", "NOON", "MIDNIGHT"]),
    ...each("aujourd'hui apres-demain demain", ["TODAY", "DAY AFTER TOMORROW", "TOMORROW"]),
    ["a partir du", "STARTING le"],
    ["a partir de", "STARTING"],
    ["1er|premier", "1"],
    ["le (\\d{1,2})", "ON THE $1TH"],
    ["de chaque", "OF EVERY"],
    ["chaque|tou(?:te)?s les", "EVERY"],
    ...each("secondes? min(?:utes?)? jours? semaines?", ["SECONDS", "MINUTES", "DAYS", "WEEKS"]),
    ...each("mois trimestres? ans?|annees? week-?ends?", ["MONTH", "QUARTER", "YEAR", "WEEKEND"]),
    ...each("dans cet? et a", ["IN", "THIS", "AND", "AT"]),
  ]),
  leftoverIn: doubts({
    anywhere: [
      "hier|demi-heure|quart d'heure|(?:matin|soir)(?:ee)?s?|midi|minuit|nuit|week-?ends?|(?:quotidienne|hebdomadaire|mensuelle|annuelle)ment|feries?",
      `(?:\\d+|dans \\w+|${
        anyOf(COUNTS)
      }|quelques|chaque|tou(?:te)?s les|ce|cette|en|par|du|(?:fin|debut) de) ?${UNIT}|${UNIT} prochaine?`,
      `(?:en|debut|mi|fin|premier|\\d+(?:er)?)[ -]${anyOf(MONTHS)}|(?:le|a|vers) \\d{1,2}(?:er)?|\\d+ (?:h|fois)`,
      "a (?:noel|paques)|(?:avant|apres) le (?:dejeuner|diner)|heure de \\w+",
    ],
    before: `${TOUCHING}|pour|de|du|des|les?|au?|depuis|pendant|d'ici|chaque|premier|\\w+ieme`,
    behind: `${TOUCHING}|en|au|sur|quinze|vingt|trente|quarante`,
  }),
  timeWords: wholeWords(`aujourd'hui|demain|${anyOf(DAYS)}`),
  lead: /^((de|que)(\s+|$)|(d|qu)['’])/i,
};
