// Guards a text, so that readers see each of its signs. Addresses, names and emoji keep working.
// A line that would not be read as markup stays as it is, byte for byte.

import { KEPT, LITERAL, markupIn, withoutGuards, WORD_END } from "../../../text/guards.js";
import { isOfWord, letterAt, letterBefore } from "../../../text/letters.js";

/** The place of the guard in a quote, in an item, and in the row of dashes of a table. */
const BLOCK_START =
  /^(?=>(?![>=.$\d]))|^[ \t]*(?=(?:[-*•◦▪]\ufe0e?|[1-9]\d{0,2}\.) (?![-*] ))|^(?=[ :-]*\|)(?=[ |:-]+$)[ |:]*(?=-)/;

/** @param {string} line */
export const guardStart = (line) => line.replace(BLOCK_START, `$&${LITERAL}`);

/** A sign inside a word is no markup, unless it is a backtick. @param {string} text */
const keepSigns = (text) =>
  text.replace(/[*_~`]/g, (sign, at) => {
    const isInWord = isOfWord(letterBefore(text, at)) && isOfWord(letterAt(text, at + 1));
    return isInWord && sign !== "`" ? sign : KEPT + sign;
  });

/** @param {string} line */
const hasFormat = (line) => line.includes("```") || markupIn(line).some(({ start }) => "*_~`".includes(line[start]));

/** @param {string} text of one line @param {boolean} isAmongSigns whether its signs could pair with others around it */
export function guardSigns(text, isAmongSigns) {
  const line = withoutGuards(text).replace(/\](?=\((?:https?:|mailto:|tel:))/gi, `]${LITERAL}`);
  if (!isAmongSigns && !hasFormat(line)) return line;

  // Once it is sent, the line has no code, and no entity that ends an address.
  const masked = line.replaceAll("`", '"').replace(/&(?=[lg]t;)/g, "=");
  let guarded = "";
  let done = 0;
  for (const { start, end, spans } of markupIn(masked)) {
    if (!spans) continue;
    guarded += keepSigns(line.slice(done, start)) + line.slice(start, end);
    done = end;
    if (!spans[0].link) continue;

    // An address would swallow the entity of a sign behind it.
    const gap = /^[.,;:!?'([{]*(?=[*_~`])/.exec(line.slice(end))?.[0];
    if (gap === undefined) continue;
    guarded += gap + WORD_END;
    done += gap.length;
  }
  return guarded + keepSigns(line.slice(done));
}

/** `before` and `after` are the parts of the line around the text. @param {string} text */
export function literal(text, before = "", after = "") {
  const isAmongSigns = /[*_~`]/.test(before + after);
  const beginsLine = /^>?\s*$/.test(before);
  return text.split("\n").map((line, at, { length }) => {
    const guarded = guardSigns(line, isAmongSigns && (at === 0 || at === length - 1));
    return at || beginsLine ? guardStart(guarded) : guarded;
  }).join("\n");
}
