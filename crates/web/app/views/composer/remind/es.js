// Spanish times. `phrases.js` explains the rules.
// deno-lint-ignore-file texts/untranslated

import { ANY_DAY, anyOf, DAY_NAMES, doubts, each, MONTH_NAMES, NUMBERS, translator, wholeWords } from "./phrases.js";
/** @import { Grammar } from "./phrases.js" */

const DAYS = "lunes martes miercoles jueves viernes sabados? domingos?";
const MONTHS = "enero febrero marzo abril mayo junio julio agosto sep?tiembre octubre noviembre diciembre";
const COUNTS = "un[ao]? dos tres cuatro cinco seis siete ocho nueve diez once doce";
const UNIT = "(?:segundo|min|minuto|hora|dia|semana|mes|mese|trimestre|ano)s?";
const TOUCHING =
  "antes|despues|hasta|desde|hacia|entre|o|y|menos|excepto|salvo|pasado|proxim[oa]|siguiente|lun|mie|jue|vie|sab|dom";

/** @type {Grammar} */
export const SPANISH = {
  examples: [
    "me llamar a Ada en 20 minutos",
    "#equipo reunión cada día laborable a las 9:30",
    'me "preparar la reunión del lunes" el 9 de abril a las 15:00',
  ],
  toEnglish: translator([
    ["media hora", "30 MINUTES"],
    ["un cuarto de hora", "15 MINUTES"],
    ["entre semana|de lunes a viernes", "EVERY WEEKDAY"],
    ["dias? (?:laborables?|habil(?:es)?)", "WEEKDAY"],
    ["fin(?:es)? de semana", "WEEKEND"],
    ["la (?:proxima semana|semana (?:que viene|proxima))", "NEXT WEEK"],
    ...each(DAYS, DAY_NAMES),
    ...each(MONTHS, MONTH_NAMES),
    ...each(COUNTS, NUMBERS),
    [`(${ANY_DAY}) (?:que viene|proximo)`, "NEXT $1"],
    ["(\\d+) y (media|cuarto)", (_, hour, part) => `${hour}:${part === "media" ? 30 : 15}`],
    [
      "a las? (\\d{1,2}(?:[:.]\\d\\d)?)(?: ?(?:h|horas)| ?([ap])\\.? ?m)?",
      (_, time, half) => `AT ${time}${half ? `${half.toUpperCase()}M` : ""}`,
    ],
    // "La tarde" lasts until about nine.
    ["(AT [1-9](?::\\d\\d)?) de la tarde", "$1PM"],
    ["(?<=(?:las?|esta|cada) )mananas?", "MORNING"],
    ["(?:por|de|en) la", "IN THE"],
    ["pasado manana", "DAY AFTER TOMORROW"],
    ...each("tardes? noches? hoy manana", ["AFTERNOON", "NIGHT", "TODAY", "TOMORROW"]),
    ["al? mediodia", "AT NOON"],
    ["a (?:la )?medianoche", "AT MIDNIGHT"],
    ["a partir del", "STARTING el"],
    ["a partir de|desde", "STARTING"],
    ["el (?:dia )?(\\d{1,2})", "ON THE $1TH"],
    ["del? (20\\d\\d)", "$1"],
    ["diariamente|a diario", "EVERY DAY"],
    ...each("semanalmente mensualmente anualmente", ["EVERY WEEK", "EVERY MONTH", "EVERY YEAR"]),
    ["(?<=semanas? )los", "ON"],
    [`cada|tod[oa]s l[oa]s|los(?= (?:${ANY_DAY}|WEEK))`, "EVERY"],
    ["dentro de|en", "IN"],
    ...each("segundos? min(?:utos?)? horas?|h dias?", ["SECONDS", "MINUTES", "HOURS", "DAYS"]),
    ...each("semanas? mes(?:es)? trimestres? anos?", ["WEEKS", "MONTH", "QUARTER", "YEAR"]),
    ...each("el de est[ae] proximo y", ["ON", "OF", "THIS", "NEXT", "AND"]),
  ]),
  leftoverIn: doubts({
    anywhere: [
      "ayer|tardes?|noches?|madrugada|mediodia|medianoche|finde|festivos?|(?:diaria|semanal|mensual|anual)mente|a diario",
      `(?:\\d+|en \\w+|${anyOf(COUNTS)}|media|cada|tod[oa]s l[oa]s|est[ae]|entre|del?|proxim[oa]|primera) ?${UNIT}`,
      `${UNIT} (?:que viene|proxim[oa])|(?:en|de|hasta|\\d+) ${anyOf(MONTHS)}|(?:el|dia|las) \\d{1,2}|a las? ${
        anyOf(COUNTS)
      }`,
      "en navidad|(?:antes|despues) de (?:comer|cenar)|hora de \\w+|\\d+ veces",
    ],
    before: `${TOUCHING}|para|del?|al?|las?|cada|primer|segundo|tercer|cuarto|ultimo`,
    behind: `${TOUCHING}|al?|temprano`,
  }),
  timeWords: wholeWords(`a las \\d+|hoy|mananas?|${anyOf(DAYS)}`),
  lead: /^(de que|que|de)(\s+|$)/i,
};
