// The keys in a list of messages. Commands act only after Tab or Shift+Tab has led into the list.

import { canDelete } from "../../store/actions.js";
import { summary } from "../../store/inbox.js";
import { message as messageOf } from "../../store/messages.js";
import { LETTERS } from "../ui/letters.js";
import { focus } from "../ui/pointer.js";
import { edit, openThread, toggleStar } from "./actions.js";
import {
  askToDelete,
  canForward,
  canMarkUnread,
  canReply,
  copyLink,
  forward,
  pickReaction,
  toggleSaved,
} from "./commands.js";
/** @import { Message } from "../../store/messages.js" */
/** @import { Reader } from "./reader.js" */

/** @param {Message} message @param {HTMLElement} row @param {Reader} reader @returns {Record<string, (() => unknown) | false>} */
function actionsOf(message, row, reader) {
  const isThere = !message.deleted_at;
  return {
    [LETTERS.reply]: canReply(reader) && (() => openThread(message.thread ?? message.id)),
    [LETTERS.react]: isThere &&
      (() => pickReaction(/** @type {HTMLElement | null} */ (row.querySelector(".to-react")), message)),
    [LETTERS.star]: isThere && (() => toggleStar(message)),
    [LETTERS.edit]: () => edit(message, reader),
    [LETTERS.forward]: isThere && canForward() && (() => forward(message)),
    [LETTERS.save]: isThere && Boolean(summary.value) && (() => toggleSaved(message)),
    [LETTERS.unread]: canMarkUnread(message, reader) && (() => reader.marker.markUnread(message.id)),
    [LETTERS.copyLink]: () => copyLink(message),
    Delete: canDelete(message) && (() => askToDelete(message)),
  };
}

/** @param {HTMLElement} row @param {Reader} reader @returns {Record<string, () => unknown>} */
function movesOf(row, reader) {
  const rows = () => [...reader.anchor?.articles ?? []];
  const moveTo = (/** @type {HTMLElement | undefined} */ next) => {
    // After a click, these keys only scroll. The person may have meant the composer, and go on typing.
    if (focus.isClicked) focus.press();
    next?.focus({ preventScroll: true });
    next?.scrollIntoView({ block: "nearest" });
  };
  return {
    ArrowUp: () => moveTo(rows()[rows().indexOf(row) - 1]),
    ArrowDown: () => moveTo(rows()[rows().indexOf(row) + 1]),
    Home: () => moveTo(rows()[0]),
    End: () => reader.toEnd().then(() => moveTo(rows().at(-1))),
  };
}

/** @param {KeyboardEvent} event @param {Reader} reader */
export function onListKey(event, reader) {
  const target = /** @type {HTMLElement} */ (event.target);
  const row = target.closest("article");
  if (!row || event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return;
  if (target.closest("form, textarea, [role=textbox], input, audio, video, pre")) return;
  const message = target === row && !focus.isClicked && row.dataset.id && messageOf(row.dataset.id);
  const run = movesOf(row, reader)[event.key] ?? (message && actionsOf(message, row, reader)[event.key]);
  if (!run) return;
  // A letter would be typed into the field that it opens.
  event.preventDefault();
  run();
}
