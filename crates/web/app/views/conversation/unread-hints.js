// The controls that lead to what is unread in a conversation: above the screen, further down, and in threads.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { isCounted } from "../../store/inbox.js";
import { channelPath } from "../../store/router.js";
import { markConversationRead } from "../channels/mark-read.js";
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
  const words = mentions.length
    ? plural(mentions.length, "{count} mention above", "{count} mentions above")
    : marker.countMissed().words;
  const goThere = () => mentions.length ? reader.toMessage(mentions[mentions.length - 1].id) : reader.toUnread();
  return h(
    "div",
    { class: "over-start" },
    h("div", { class: "unread-above" }, [
      h("span", { class: "cut" }, words),
      h("button", { type: "button", onClick: goThere }, t("Go there")),
      h(
        "button",
        { type: "button", title: t("Esc|key"), onClick: () => markConversationRead(marker.key, marker) },
        t("Mark as read"),
      ),
    ]),
  );
}

/** @param {{ reader: Reader }} props */
export function NextMention({ reader }) {
  const next = shownMentions(reader).findLast(({ id }) => id > reader.marker.lastVisible.value);
  return next &&
    h(
      "button",
      { type: "button", class: "button s", onClick: () => reader.toMessage(next.id) },
      icon("at"),
      t("Next mention"),
    );
}

/** @param {number} count @param {number} threads @param {boolean} areMentions */
function unreadReplies(count, threads, areMentions) {
  if (threads > 1) {
    return areMentions
      ? plural(count, "{count} mention in {threads} threads", "{count} mentions in {threads} threads", { threads })
      : plural(count, "{count} new reply in {threads} threads", "{count} new replies in {threads} threads", {
        threads,
      });
  }
  return areMentions
    ? plural(count, "{count} mention in a thread", "{count} mentions in a thread")
    : plural(count, "{count} new reply in a thread", "{count} new replies in a thread");
}

/** It does not float, because a covered message could never be read. @param {{ reader: Reader }} props */
export function InThreads({ reader }) {
  const items = countedItems(reader).filter(isHidden);
  const oldest = items.at(-1);
  if (!oldest) return null;
  const threads = new Set(items.map(({ thread }) => thread)).size;
  const link = { class: "link", href: channelPath(oldest.channel, oldest.id), title: t("Open the thread") };
  return h(
    "p",
    { class: "in-threads row meta", "data-testid": "in-threads" },
    icon("thread", "s"),
    h("a", link, unreadReplies(items.length, threads, items.every(isMention))),
  );
}
