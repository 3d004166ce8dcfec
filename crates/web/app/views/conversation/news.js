// The controls that lead to what is unread in a conversation: above the screen, further down, and in threads.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { isCounted } from "../../store/inbox.js";
import { channelPath } from "../../store/router.js";
import { counted } from "./words.js";
/** @import { NewItem } from "../../api/types.js" */
/** @import { Reader } from "./reader.js" */

/** These items put a number beside their conversation. The newest comes first. @param {Reader} reader */
const countedItems = ({ marker }) => marker.items.filter(isCounted);

/** @param {NewItem} item */
const isHidden = ({ thread, broadcast }) => Boolean(thread) && !broadcast;

/** @param {NewItem} item */
const isMention = ({ reason }) => ["mention", "everyone", "keyword"].includes(reason);

/** @param {Reader} reader */
const shownMentions = (reader) => countedItems(reader).filter((item) => isMention(item) && !isHidden(item));

/** @param {{ reader: Reader }} props */
export function UnreadAbove({ reader }) {
  const { marker } = reader;
  const mentions = shownMentions(reader).filter(({ id }) => id < marker.firstVisible.value);
  const words = mentions.length ? counted(mentions.length, "mention") : marker.countFrom(marker.position).words;
  const goThere = () => mentions.length ? reader.toDay(mentions[mentions.length - 1].id) : reader.toUnread();
  return h(
    "div",
    { class: "over-start" },
    h("div", { class: "unread-above" }, [
      h("span", { class: "cut" }, words, mentions.length > 0 && " above"),
      h("button", { type: "button", onClick: goThere }, "Go there"),
      h("button", { type: "button", title: "Shift+Esc", onClick: () => marker.markAllRead() }, "Mark as read"),
    ]),
  );
}

/** @param {{ reader: Reader }} props */
export function NextMention({ reader }) {
  const next = shownMentions(reader).findLast(({ id }) => id > reader.marker.lastVisible.value);
  return next &&
    h(
      "button",
      { type: "button", class: "button s", onClick: () => reader.toDay(next.id) },
      icon("at"),
      "Next mention",
    );
}

/** It does not float, because a covered message could never be read. @param {{ reader: Reader }} props */
export function InThreads({ reader }) {
  const items = countedItems(reader).filter(isHidden);
  const oldest = items.at(-1);
  if (!oldest) return null;
  const threads = new Set(items.map(({ thread }) => thread)).size;
  const count = items.every(isMention)
    ? counted(items.length, "mention")
    : counted(items.length, "new reply", "new replies");
  return h(
    "div",
    { class: "offer-bar", "data-testid": "in-threads" },
    icon("thread"),
    h("span", { class: "grow" }, `${count} in ${threads > 1 ? `${threads} threads` : "a thread"}`),
    h("a", { class: "button s", href: channelPath(oldest.channel, oldest.id) }, "Open the thread"),
  );
}
