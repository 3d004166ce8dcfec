// Reads the words behind `/remind`, in Slack's English forms. It understands the whole time, or it refuses.
//
// The time stands before the text, behind it, or in pieces at both ends. Its pieces must fit together. The text between
// them must have no word that may belong to a time. Words in quotes are always text.
// deno-lint-ignore-file texts/untranslated

import { t } from "../../lib/language.js";
import { leftoverIn, repeatIn, zoneIn } from "./remind/leftovers.js";
import { momentOf } from "./remind/moment.js";
import { splitPieces } from "./remind/pieces.js";
/** @import { Parts, Piece } from "./remind/pieces.js" */

// The command understands only English, so its examples stay English.
const USAGE = t('Write, for example, "{full}", "{time}", "{day}" or "{both}".', {
  full: "/remind me to call Ada in 20 minutes",
  time: "… at 3pm",
  day: "… tomorrow",
  both: "… on Friday at 9",
});
const QUOTING = t("To keep such words in the text, put it in quotes: {example}", {
  example: '/remind me "plan the Monday call" on April 9 at 3pm',
});
const AHEAD_MAX_MS = 365 * 86_400_000;
const QUOTED = '["“„«「]([^"“”»」]*)["“”»」]';
/** Quotations, addresses, channels and mentions. */
const LITERAL = new RegExp(`${QUOTED}|(?<=^|\\s)(?:https?://|#|@(?!\\d|noon\\b))[^\\s"]+`, "g");

/** @param {string} words */
function unclear(words) {
  const reason = t('"{words}" may belong to the time. Write one time, in English, before or behind the text.', {
    words,
  });
  return new Error(`${reason} ${QUOTING}`);
}

/** Refuses what a reminder cannot do. @param {string} sentence */
function checkKind(sentence) {
  if (repeatIn(sentence)) throw new Error(`${t("A reminder comes once. Name one day or time.")} ${QUOTING}`);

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
function dueAt(pieces, now) {
  const at = momentOf(joined(pieces), now);
  if (!at) throw new Error(`${t("There is no such time.")} ${USAGE}`);
  if (at <= now) throw new Error(t("That time has passed. Name a later one."));
  if (!(at.getTime() - now.getTime() <= AHEAD_MAX_MS)) throw new Error(t("A reminder can be at most a year ahead."));
  return at;
}

/** @param {string} typed */
const textOf = (typed) =>
  typed.replace(/^(to|that|about)(\s+|$)/i, "").replace(/,$/, "").replace(new RegExp(`^${QUOTED}$`), "$1").trim();

/** It throws a sentence for the user. @param {string} words behind the command @param {Date} now */
export function readReminder(words, now) {
  if (/^(?:[@＠](?!\s?\d)|[#＃])/.test(words.trim())) {
    throw new Error(t('You can remind only yourself. For others, write a message and choose "Send later".'));
  }

  const sentence = words.trim().replace(/^me,?\s+/i, "");
  // The mask has the sentence's length, so a range of one is a range of the other.
  const masked = sentence.replace(LITERAL, (literal) => "\ufffc".repeat(literal.length));
  checkKind(masked.replace(/\s+/g, " "));

  const { before, behind, start, end } = splitPieces(masked);
  const pieces = [...before, ...behind];
  const text = textOf(sentence.slice(start, end));
  const place = { followsTime: before.length > 0, precedesTime: behind.length > 0 };
  const leftover = text && leftoverIn(masked.slice(start, end).replace(/\s+/g, " "), place);
  if (leftover) throw unclear(leftover);
  if (!text || !pieces.length) throw new Error(`${t("A reminder needs a text and a time.")} ${USAGE}`);

  return { text, at: dueAt(pieces, now) };
}
