// The commands that act on the last message above the composer: `+:emoji:` and `/pin`.

import { COMMON, emojiTable, loadEmoji } from "../../emoji/emoji.js";
import { t } from "../../lib/language.js";
import { react, star } from "../../store/actions.js";
import { peekMessage } from "../../store/messages.js";
import { pendingIn } from "../../store/outbox.js";
import { timelineOf } from "../../store/timelines.js";
import { normalName } from "../../text/emoji-names.js";
/** @import { Place } from "../../store/drafts.js" */

/** The emoji's name, if the whole text is like `+:tada:`. @param {string} text */
export const reactionIn = (text) => text.match(/^\+:([\p{L}\p{M}\p{N}_+'-]+(?:::skin-tone-[\d-]+)?):\s*$/u)?.[1];

/** It throws rather than give another message than the user means. @param {Place} place */
function lastIn({ channel, thread }) {
  const timeline = timelineOf(channel, thread);
  const { ids, isAtEnd } = timeline.window.peek();
  const last = [thread ?? "", ...ids].map(peekMessage).findLast((message) => message && !message.deleted_at);
  if (pendingIn(timeline).some(({ state }) => state !== "failed")) {
    throw new Error(t("Your last message is not stored yet. Try again when it is."));
  }
  if (!last || !isAtEnd || !timeline.views) {
    throw new Error(t("This acts on the last message. Open the conversation at that message first."));
  }
  return last;
}

/** `thumbsup` and `+1` are one reaction, so it takes the emoji's first name. @param {Place} place @param {string} typed */
export async function reactToLast(place, typed) {
  const message = lastIn(place);
  const [name, ...tone] = normalName(typed).normalize().split("::");
  if (!COMMON.has(name) && !emojiTable.peek()) await loadEmoji();

  // A reaction waits for the connection by itself.
  react(message, [emojiTable.peek()?.byName.get(name)?.names[0] ?? name, ...tone].join("::"), true);
}

/** @param {Place} place */
export const starLast = (place) => star(lastIn(place), true);
