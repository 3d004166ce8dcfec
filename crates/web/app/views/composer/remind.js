// Reads the words behind `/remind`, in any of the web app's languages. It understands the whole time, or it refuses.
//
// The time stands before the text, behind it, or in pieces at both ends. Its pieces must fit together. The text between
// them must have no word that may belong to a time. Words in quotes are always text.
// The sentence is in the language that understands most of it.

import { language, t } from "../../lib/language.js";
import { GERMAN } from "./remind/de.js";
import { SPANISH } from "./remind/es.js";
import { FRENCH } from "./remind/fr.js";
import { JAPANESE } from "./remind/ja.js";
import { zoneIn } from "./remind/leftovers.js";
import { limitOf } from "./remind/limits.js";
import { momentOf } from "./remind/moment.js";
import { ENGLISH, findIn } from "./remind/phrases.js";
import { splitPieces } from "./remind/pieces.js";
import { seriesOf } from "./remind/series.js";
/** @import { Rule } from "../../store/later.js" */
/** @import { Parts, Piece } from "./remind/pieces.js" */

const OWN = { de: GERMAN, es: SPANISH, fr: FRENCH, ja: JAPANESE }[language] ?? ENGLISH;
/** Of two that understand equally much, the earlier one counts. */
const GRAMMARS = [...new Set([OWN, ENGLISH, GERMAN, SPANISH, FRENCH, JAPANESE])];
const [SINGLE, REPEATING, WITH_QUOTES] = OWN.examples.map((words) => `/remind ${words}`);

export const EXAMPLE = SINGLE;
const USAGE = t('Write, for example, "{single}" or "{repeating}".', { single: SINGLE, repeating: REPEATING });
const QUOTING = t("To keep such words in the text, put it in quotes: {example}", { example: WITH_QUOTES });
const SELF = /^(?:(?:@?me|mich|mir|moi|a m[ií]),?\s+|(?:私|自分)に\s*)/i;
/** "@3pm" is a time. */
const TARGET = /^((?:[@＠](?![\d:.]+(?:[ap]m)?\s|(?:me|noon)\s)|[#＃])[^\s,:、]+)[,:、]?\s*(?:に\s)?/i;
const AHEAD_MAX_MS = 365 * 86_400_000;
const QUOTED = '["“„«「]([^"“”»」]*)["“”»」]';
/** Quotations, addresses, channels and mentions. */
const LITERAL = new RegExp(`${QUOTED}|(?<=^|\\s)(?:https?://|#|@(?!\\d|noon\\b))[^\\s"]+`, "g");

/** @param {string} words */
function unclear(words) {
  const reason = t('"{words}" may belong to the time. Write one time, before or behind the text.', {
    words,
  });
  return new Error(`${reason} ${QUOTING}`);
}

/** @param {string} sentence */
function checkZone(sentence) {
  const zone = zoneIn(sentence);
  if (zone) {
    throw new Error(t('A reminder uses the time zone of your device. Write the time without "{zone}".', { zone }));
  }
}

/** Refuses a second day, clock time or part of the day. @param {Piece[]} pieces */
function joined(pieces) {
  /** @type {Parts} */
  const all = {};
  for (const { words, parts } of pieces) {
    if (Object.keys(parts).some((name) => name in all)) throw unclear(words);
    Object.assign(all, parts);
  }
  return all;
}

/** @param {Piece[]} pieces @param {Date} now */
function timeOf(pieces, now) {
  const parts = joined(pieces);
  const series = parts.repeat ? seriesOf(parts, now) : null;
  const at = parts.repeat ? series?.at : momentOf(parts, now);
  if (!at) throw new Error(`${t("There is no such time.")} ${USAGE}`);
  if (at <= now) throw new Error(t("That time has passed. Name a later one."));
  if (!(at.getTime() - now.getTime() <= AHEAD_MAX_MS)) throw new Error(t("A reminder can be at most a year ahead."));
  return series ?? { at };
}

/** @param {string} typed @param {RegExp} lead */
const textOf = (typed, lead) =>
  typed.replace(lead, "").replace(/[,、]$/, "").replace(new RegExp(`^${QUOTED}$`), "$1").trim();

/** Words of the text that may belong to the time. @param {string} masked @param {ReturnType<typeof splitPieces>} reading */
function doubtOf(masked, { grammar, before, behind, start, end }) {
  const text = masked.slice(start, end).replace(/\s+/g, " ");
  // "At 3pm weekly report" may name a report, and no repeat.
  const last = before.at(-1);
  if (last?.parts.adverb && !grammar.lead.test(text) && !text.startsWith("\ufffc")) return last.words;

  const sides = { followsTime: before.length > 0, precedesTime: behind.length > 0 };
  return grammar.leftoverIn(text, sides) ?? findIn(text, GRAMMARS.map(({ timeWords }) => timeWords));
}

/**
 * It throws a sentence for the user. `target` is like "@ada" or "#general".
 * @param {string} words behind the command @param {Date} now
 * @returns {{ text: string, at: Date, repeat?: Rule, target?: string }}
 */
export function readReminder(words, now) {
  const target = TARGET.exec(words.trim())?.[1].normalize("NFKC");
  const sentence = words.trim().replace(target ? TARGET : SELF, "");
  // The mask has the sentence's length, so a range of one is a range of the other.
  const masked = sentence.replace(LITERAL, (literal) => "\ufffc".repeat(literal.length));
  checkZone(masked.replace(/\s+/g, " "));

  const readings = GRAMMARS.map((grammar) => splitPieces(masked, grammar));
  const shortest = Math.min(...readings.map(({ start, end }) => end - start));
  const [best, ...equals] = readings.filter(({ start, end }) => end - start === shortest);
  // A time such as "15:00" tells no language, so the text may also be English.
  const english = equals.find(({ grammar }) => grammar === ENGLISH);

  const pieces = [...best.before, ...best.behind];
  const text = textOf(sentence.slice(best.start, best.end), (english ?? best).grammar.lead);
  const doubt = text && (doubtOf(masked, best) ?? (english && doubtOf(masked, english)));
  const limit = doubt && limitOf(masked);
  if (limit) throw new Error(limit);
  if (doubt) throw unclear(doubt);
  if (!text || !pieces.length) throw new Error(`${t("A reminder needs a text and a time.")} ${USAGE}`);

  return { text, ...timeOf(pieces, now), ...target ? { target } : {} };
}
