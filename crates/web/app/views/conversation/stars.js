// Stars, which other programs call pins: the mark on a message, and the link in the header.
// The link asks the server only if some messages are not loaded. A "+" says that more stars may exist.

import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { showNumber, t } from "../../lib/language.js";
import { resets } from "../../store/connection.js";
import { countReplies, heldMessage } from "../../store/messages.js";
import { needStars, stars } from "../../store/stars.js";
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
    t("Pinned by {names}", { names: namesOf(handles, handles.length, max) });
  return h(
    "p",
    { class: "saved-mark stars", title: words(undefined) },
    icon("pin"),
    h("span", { class: "cut" }, words(NAMED_MAX)),
  );
}

/** @param {Reader["timeline"]} timeline */
function useCount({ channel: key, window }) {
  const { ids, isAtStart, isAtEnd } = window.value;
  const loaded = ids.flatMap((id) => heldMessage(id) ?? []);
  // A thread may have starred replies.
  const isWhole = isAtStart && isAtEnd && !loaded.some(countReplies);
  const asks = loaded.length > 0 && !isWhole;
  useEffect(() => asks && needStars(key), [key, asks, resets.value]);

  // The loaded messages show the user's own change at once.
  const known = asks ? stars.get(key) : undefined;
  const count = loaded.filter(isStarred).length + (known?.ids.filter((id) => !ids.includes(id)).length ?? 0);
  return count ? showNumber(count) + (isWhole || known?.areAll ? "" : "+") : "";
}

/** @param {{ reader: Reader }} props */
export function StarsLink({ reader: { timeline } }) {
  const count = useCount(timeline);
  const title = t("Pinned messages");
  const props = {
    href: starsPath(timeline.channel),
    title,
    "aria-label": count ? `${title}: ${count}` : title,
    "data-testid": "star-count",
  };
  return h("a", { ...props, class: count ? "tool worded wide-only" : "tool wide-only" }, icon("pin"), count);
}
