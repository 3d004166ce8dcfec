// The command `/remind`, and the line that shows its time while the user types. Both use the same reading.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { isLaterKnown, later } from "../../store/later.js";
import { go } from "../../store/router.js";
import { showOccurrences } from "../times/when.js";
import { EXAMPLE, readReminder } from "./remind.js";
import { askForReminder } from "./remind/dialog.js";
import { conversationOf, setReminder } from "./remind/set.js";
/** @import { Place } from "../../store/drafts.js" */

const LIST = /^\s*(list[ae]?|一覧)\s*$/i;
const SHOWN_CHARS_MAX = 80;

/** Gives false, or throws, if the draft must stay. @param {Place} place @param {string} words @returns {Promise<boolean | void>} */
export async function runRemind(place, words) {
  if (!later.peek() && isLaterKnown()) {
    throw new Error(t("Reminders need an account."));
  }
  if (LIST.test(words)) return void go("/later/reminders");
  if (!words.trim()) return void askForReminder(place.channel);

  const { target, ...reminder } = readReminder(words, new Date());
  return setReminder({ ...reminder, channel: target && await conversationOf(target) });
}

/** @param {{ place: Place, words: string }} props */
export function RemindLine({ words }) {
  if (LIST.test(words)) return t("Reminders");

  try {
    const { target, text, ...time } = readReminder(words, new Date());
    const reader = target ? t("To {conversation}", { conversation: target }) : t("Only you see this");
    const shown = text.length > SHOWN_CHARS_MAX ? `${text.slice(0, SHOWN_CHARS_MAX)}…` : text;
    return h(
      "span",
      { "data-testid": "remind-line" },
      h("b", null, showOccurrences(time)),
      ` · ${reader} · `,
      h("bdi", null, shown),
    );
  } catch {
    // Most unfinished sentences are refused, so only Enter gives the reason.
    return t("No clear text and time yet. Example: {example}", { example: EXAMPLE });
  }
}
