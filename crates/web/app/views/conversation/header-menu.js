// The menu in the bar of a conversation. It must fit a phone, so choices and rare actions lie one step deeper.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { isDirect, partnersOf } from "../../store/channels.js";
import { levelOf, setLevel, summary } from "../../store/inbox.js";
import { isJoined } from "../../store/joined.js";
import { isShared } from "../../store/session.js";
import { hasUnread } from "../../store/unread.js";
import { closeConversation, leaveChannel } from "../channels/actions.js";
import { moveItem } from "../channels/arranging.js";
import { mayBookmark, newBookmark } from "../channels/bookmark-entrance.js";
import { mayWiden } from "../channels/rights.js";
import { showProfile } from "../people/entrance.js";
import { chosenMark, openMenu } from "../ui/menu.js";
import { attempt } from "../ui/toast.js";
import { addPeople, showDates, showDetails, starsPath } from "./ways.js";
import { markConversationRead } from "../channels/mark-read.js";
/** @import { Level } from "../../api/types.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Item } from "../ui/menu.js" */
/** @import { Reader } from "./reader.js" */

/** @type {{ level: Level, label: string, icon: IconName }[]} */
const LEVELS = [
  { level: "all_with_replies", label: t("Notify of all messages and replies"), icon: "thread" },
  { level: "all", label: t("Notify of all messages"), icon: "bell" },
  { level: "mentions", label: t("Notify of mentions"), icon: "at" },
  { level: "mute", label: t("Mute"), icon: "mute" },
];

/** A second line of an item. @param {string | undefined} text */
const note = (text) => h("span", { class: "meta below", "data-note": text });

/** A new choice can arrive while the menu is open. @param {{ channel: string }} props */
const LevelNote = ({ channel }) => note(LEVELS.find(({ level }) => level === levelOf(channel))?.label);

/** @param {HTMLElement} button @param {string} key */
const openLevels = (button, key) =>
  openMenu(button, {
    label: t("Notifications"),
    align: "end",
    head: () => h("h2", { class: "meta menu-title" }, t("Notifications")),
    items: LEVELS.map(({ level, ...item }) => ({
      ...item,
      hint: levelOf(key) === level && chosenMark(),
      run: () => setLevel(key, level),
    })),
  });

/** @param {HTMLElement} button @param {string} key @returns {Item} */
function levelItem(button, key) {
  if (!summary.value || !isJoined(key)) return null;

  const isMuted = levelOf(key) === "mute";
  if (isDirect(key)) {
    return isMuted
      ? { label: t("Unmute"), icon: "bell", run: () => setLevel(key, "mentions") }
      : { label: t("Mute"), icon: "mute", run: () => setLevel(key, "mute") };
  }
  return {
    label: t("Notifications"),
    icon: isMuted ? "mute" : "bell",
    hint: h(LevelNote, { channel: key }),
    run: () => openLevels(button, key),
  };
}

/** @param {HTMLElement} button @param {string} key @returns {Item[]} */
function aboutItems(button, key) {
  if (!isDirect(key)) {
    const hint = isShared() && note(t("Topic and members"));
    return [{ label: t("Details"), icon: "info", hint, run: () => showDetails(key) }];
  }

  const partners = partnersOf(key);
  return [
    partners.length === 1 && { label: t("View profile"), icon: "person", run: () => showProfile(button, partners[0]) },
    mayWiden(key) && { label: t("Add people"), icon: "plus", run: () => addPeople(key) },
  ];
}

/** @param {string} key @returns {Item} */
function lastItem(key) {
  if (isDirect(key)) return { label: t("Close conversation"), icon: "close", run: () => closeConversation(key) };
  return isJoined(key) && { label: t("Leave channel"), icon: "leave", danger: true, run: () => leaveChannel(key) };
}

/** @param {HTMLElement} button @param {Reader} reader */
export function openConversationMenu(button, reader) {
  const { place: { channel: key }, marker } = reader;
  openMenu(button, {
    label: isDirect(key) ? t("Conversation actions") : t("Channel actions"),
    align: "end",
    items: [
      ...aboutItems(button, key),
      levelItem(button, key),
      moveItem(button, key),
      marker.isKept && hasUnread(key) &&
      { label: t("Mark as read"), icon: "check", run: () => markConversationRead(key, marker) },
      "-",
      { label: t("Pinned messages"), icon: "pin", href: starsPath(key) },
      { label: t("Files"), icon: "file", href: `/files/${encodeURIComponent(key)}` },
      { label: t("Jump to date"), icon: "date", run: () => showDates(button, reader) },
      mayBookmark(key) && { label: t("Add a bookmark"), icon: "link", run: () => attempt(newBookmark(key)) },
      "-",
      lastItem(key),
    ],
  });
}
