// Stars, which other programs call pins: the mark on a message, and the link in the header.
// Opening a conversation asks nothing about stars. So the link counts the loaded messages, and "+" says that more may exist.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { showNumber, t } from "../../lib/language.js";
import { heldMessage } from "../../store/messages.js";
import { namesOf } from "./under.js";
import { starsPath } from "./ways.js";
/** @import { Message } from "../../store/messages.js" */
/** @import { Reader } from "./reader.js" */

const NAMED_MAX = 2;

/** @param {Message} message */
const isStarred = ({ starred_by, deleted_at }) => starred_by.length > 0 && !deleted_at;

/** @param {Message} message */
export function starMark(message) {
  if (!isStarred(message)) return null;

  const { starred_by: handles } = message;
  const words = (/** @type {number | undefined} */ max) =>
    t("Starred by {names}", { names: namesOf(handles, handles.length, max) });
  return h(
    "p",
    { class: "saved-mark stars", title: words(undefined) },
    icon("star"),
    h("span", { class: "cut" }, words(NAMED_MAX)),
  );
}

/** A thread may have starred replies. @param {Message[]} messages @param {boolean} areAll */
function starCount(messages, areAll) {
  const { length } = messages.filter(isStarred);
  if (!length) return "";
  return showNumber(length) + (areAll && !messages.some(({ reply_count }) => reply_count) ? "" : "+");
}

/** @param {{ reader: Reader }} props */
export function StarsLink({ reader: { timeline } }) {
  const { ids, isAtStart, isAtEnd } = timeline.window.value;
  const count = starCount(ids.flatMap((id) => heldMessage(id) ?? []), isAtStart && isAtEnd);
  const title = t("Starred (pinned) messages");
  const props = {
    href: starsPath(timeline.channel),
    title,
    "aria-label": count ? `${title}: ${count}` : title,
    "data-testid": "star-count",
  };
  return h("a", { ...props, class: count ? "tool worded wide-only" : "tool wide-only" }, icon("star"), count);
}
