// The messages inside a card: whole, or in one line.

import { isTouch } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { isSameDay, showDay } from "../../lib/time.js";
import { message } from "../../store/messages.js";
import { channelPath, go } from "../../store/router.js";
import { me } from "../../store/session.js";
import { gistLine } from "../cards/content.js";
import { pickReaction } from "../conversation/commands.js";
import { movedNote } from "../conversation/message.js";
import { gistOf, senderOf } from "../conversation/spoken.js";
import { Under } from "../conversation/under.js";
import { whyClosed } from "../channels/rights.js";
import { Attachments } from "../files/attachments.js";
import { authorOf, Clock, MessageAvatar, MessageHead, viaMark } from "../people/author.js";
import { content } from "../search/hits.js";
import { Avatar } from "../ui/avatar.js";
import { Loading } from "../ui/loading.js";
import { CLICKABLE } from "../ui/pointer.js";
/** @import { Child } from "../../lib/dom.js" */

const CONTINUED_MS = 300_000;
/** A click waits for a second one, which selects a word. */
const DOUBLE_CLICK_MS = 300;

/** A click on a message opens it, unless the click hits a control or selects text. @param {string} href */
const opening = (href) => (/** @type {MouseEvent} */ event) => {
  const [row, target] = /** @type {Element[]} */ ([event.currentTarget, event.target]);
  const control = target.closest(CLICKABLE);
  const isOnControl = !target.isConnected || row.contains(control);
  if (isOnControl || event.defaultPrevented || event.detail > 1 || event.ctrlKey || event.metaKey) return;

  const focused = document.activeElement;
  const open = () => {
    // A key may have begun a reply in the card, whose rest must not go to the conversation.
    if (row.isConnected && document.activeElement === focused && !getSelection()?.toString()) go(href);
  };
  setTimeout(open, isTouch() ? 0 : DOUBLE_CLICK_MS);
};

/** @param {string} handle @param {string} name @param {Child} words @param {Child} [mark] @param {string} [href] */
export const oneLine = (handle, name, words, mark, href) =>
  h(
    "p",
    { class: "context", onClick: href ? opening(href) : null },
    h(Avatar, { handle, size: "xs" }),
    h("b", null, h("bdi", null, name)),
    mark,
    h("span", { class: "cut" }, words),
  );

/** "Mention in #general, Ann, text": a card is named as its message is. @param {string} where @param {string | undefined} id */
export function cardName(where, id) {
  const found = id && message(id);
  if (!found) return where;
  return [where, senderOf(found), found.deleted_at ? t("deleted|message") : gistOf(found)].filter(Boolean).join(", ");
}

/** @param {{ id: string }} props */
export function OneLine({ id }) {
  const found = message(id);
  if (!found || found.deleted_at) return null;
  const name = found.user === me() ? t("You") : authorOf(found);
  return oneLine(found.user, name, gistLine(found), viaMark(found), channelPath(found.channel, id));
}

/** @param {import("../../store/messages.js").Message} found */
function reactButton(found) {
  const onClick = (/** @type {any} */ event) => pickReaction(event.currentTarget, found);
  const label = t("React");
  return h(
    "button",
    { type: "button", class: "tool react", title: label, "aria-label": label, onClick },
    icon("react"),
  );
}

/**
 * `isDated` is for a screen without headings for its days.
 * @param {{ id: string, previous?: string, isDated?: boolean, hasReactions?: boolean, href?: string }} props
 */
function Shown({ id, previous, isDated, hasReactions, href }) {
  const found = message(id);
  const before = previous ? message(previous) : null;
  if (found === undefined && before !== undefined) return h(Loading, { rows: 1 });
  if (!found) return null;
  const { user, posted_at: at } = found;
  const isContinued = before?.user === user && authorOf(before) === authorOf(found) && !before.via && !found.via &&
    !movedNote(found) &&
    Date.parse(at) - Date.parse(before.posted_at) < CONTINUED_MS;
  const time = isDated && !isSameDay(at, Date.now()) ? h("time", { datetime: at }, showDay(at)) : h(Clock, { at });
  const onClick = opening(href ?? channelPath(found.channel, id));
  return h(
    "div",
    { class: isContinued ? "message continued" : "message", "data-id": id, onClick },
    !isContinued && h(MessageAvatar, { message: found }),
    h(
      "div",
      { class: "body" },
      !isContinued && h(MessageHead, { message: found }, time, movedNote(found)),
      content(found, [], true),
      !found.deleted_at && h(Attachments, { files: found.files }),
      hasReactions && h(Under, { message: found, isInThread: true }),
    ),
    hasReactions && !found.deleted_at && !whyClosed(found.channel) && reactButton(found),
  );
}

/** @param {string[]} ids oldest first @param {boolean} [isDated] @param {string} [href] opens instead of the clicked message */
export const wholeMessages = (ids, isDated = false, href) =>
  ids.map((id, at) => h(Shown, { key: id, id, previous: ids[at - 1], isDated, href }));

/** Whole messages with their days and their reactions. @param {string[]} ids oldest first */
export const reactableMessages = (ids) =>
  ids.map((id, at) => h(Shown, { key: id, id, previous: ids[at - 1], isDated: true, hasReactions: true }));
