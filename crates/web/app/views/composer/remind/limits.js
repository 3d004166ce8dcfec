// Explains the English repeats that no series can follow. Quotes would not help with these.

import { t } from "../../../lib/language.js";
import { REPEAT } from "./leftovers.js";

const END = /\b(?:until|till|ending|for (?:the next )?\w+ (?:day|week|month|year)s?|\d+ times(?! (?:a|per) ))\b/i;
const SEVERAL = /(?:\d(?: ?[ap]m|st|nd|rd|th)?|noon)(?:,|,? and) (?:at |(?:on )?the )?(?:\d|noon)|\btwice\b/i;
const LAST_DAY = /\blast day\b/i;

/** @param {string} sentence one that is refused, with its quotations masked */
export function limitOf(sentence) {
  if (!REPEAT.test(sentence)) return;

  if (END.test(sentence)) return t("A series has no end date. Write it without one, and delete it when it is done.");
  if (SEVERAL.test(sentence)) {
    return t("A series has one time of day, and one date a month. Write a reminder for each.");
  }
  // deno-lint-ignore texts/untranslated
  const example = "every month on the 31st";
  if (LAST_DAY.test(sentence)) {
    return t('Write "{example}". After its first turn, it uses the last day of a shorter month.', { example });
  }
}
