// The menu of a message. On a phone it is a sheet.

import { quickNames } from "../../emoji/recent.js";
import { isPhone, isTouch } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { askToRemovePreview } from "../cards/remove-preview.js";
import { canDelete, canEdit } from "../../store/actions.js";
import { runShortcut, shortcutsOf } from "../../store/apps.js";
import { channel, isDirect } from "../../store/channels.js";
import { summary } from "../../store/inbox.js";
import { isSaved, later, remind, reminderOf } from "../../store/later.js";
import { me } from "../../store/session.js";
import { editable } from "../../text/escape.js";
import { gistLine, gistOf } from "../cards/content.js";
import { quote } from "../composer/composer.js";
import { MessageAvatar, MessageHead } from "../people/author.js";
import { chooseTime } from "../times/times.js";
import { openMenu } from "../ui/menu.js";
import { attempt } from "../ui/toast.js";
import { copyText, edit, openThread, toggleStar } from "./actions.js";
import {
  askToDelete,
  canForward,
  canMarkUnread,
  canMove,
  canReply,
  copyLink,
  forward,
  move,
  pickReaction,
  showReactors,
  toggleSaved,
} from "./commands.js";
import { storedOn } from "./message.js";
import { quickReaction } from "./toolbar.js";
import { removeFileItem } from "./remove-file.js";
/** @import { Item } from "../ui/menu.js" */
/** @import { Message } from "../../store/messages.js" */
/** @import { Reader } from "./reader.js" */

const QUICK_MAX = 5;

/** The message itself and the quick reactions, where there is no toolbar. @param {Message} message @param {() => void} close */
function head(message, close) {
  const receipt = message.copies
    ? h("span", { class: "receipt" }, icon("copies"), storedOn({ copies: message.copies, storedAt: message.storedAt }))
    : undefined;
  const pick = () => {
    close();
    pickReaction(null, message);
  };
  return [
    h("div", { class: "message chosen", inert: true }, [
      h(MessageAvatar, { message }),
      h("div", { class: "body" }, [
        h(MessageHead, { message }, receipt),
        h("div", { class: "text cut" }, gistLine(message)),
      ]),
    ]),
    h("div", { class: "quick" }, [
      quickNames(QUICK_MAX).map((name) => quickReaction(message, name, close)),
      h("button", { type: "button", "aria-label": t("React"), onClick: pick }, icon("react")),
    ]),
  ];
}

/** @param {Message} message @returns {Item[]} */
const shortcuts = ({ id }) =>
  shortcutsOf("message").map((one) => ({
    label: one.name,
    icon: "bolt",
    hint: h("bdi", { class: "meta" }, one.app.title || one.app.name),
    run: () => attempt(runShortcut(one, id)),
  }));

/** @param {HTMLElement | null} button @param {Message} message */
async function askForReminder(button, { id }) {
  const remove = reminderOf(id) && { label: t("Remove the reminder"), run: () => attempt(remind(id, null)) };
  const at = await chooseTime(button, "remind", [remove]);
  if (at) attempt(remind(id, at));
}

/** The screens call a star a "pin", because everybody in the conversation sees it. @param {Message} message @returns {Item} */
function starItem(message) {
  const run = () => toggleStar(message);
  if (message.starred_by.includes(me())) return { label: t("Remove your pin"), icon: "pin", run };
  const label = isDirect(message.channel) ? t("Pin to conversation") : t("Pin to channel");
  return {
    label,
    icon: "pin",
    hint: h("span", { class: "meta below", "data-note": t("Everybody here sees it|pin") }),
    run,
  };
}

/** @param {HTMLElement | null} button @param {Message} message @param {Reader} reader */
export function openMessageMenu(button, message, reader) {
  const { place, marker } = reader;
  const { id } = message;
  const isWhole = isPhone() || isTouch() || !button;
  const hint = (/** @type {string} */ key) => !isWhole && h("kbd", { "aria-hidden": true, "data-key": key });
  openMenu(button, {
    label: t("Message actions"),
    testid: "actions",
    align: "end",
    head: isWhole ? (close) => head(message, close) : undefined,
    items: () => [
      isWhole && canReply(reader) &&
      { label: t("Reply in thread"), icon: "thread", run: () => openThread(message.thread ?? id) },
      canEdit(message) && { label: t("Edit"), icon: "edit", hint: hint("E"), run: () => edit(message, reader) },
      canForward() && { label: t("Forward"), icon: "share", hint: hint("F"), run: () => forward(message) },
      !channel(place.channel).archived && { label: t("Quote"), icon: "quote", run: () => quote(place, message) },
      { label: t("Copy text"), icon: "copy", run: () => copyText(editable(gistOf(message))) },
      { label: t("Copy link"), icon: "link", hint: hint("C"), run: () => copyLink(message) },
      "-",
      isWhole && summary.value &&
      {
        label: isSaved(id) ? t("Remove from Later") : t("Save for later"),
        icon: "later",
        run: () => toggleSaved(message),
      },
      later.value &&
      { label: t("Remind me"), icon: "clock", hint: icon("forward"), run: () => askForReminder(button, message) },
      canMarkUnread(message, reader) &&
      { label: t("Mark as unread"), icon: "unread", hint: hint("U"), run: () => marker.markUnread(id) },
      "-",
      starItem(message),
      message.reactions.length > 0 && { label: t("Who reacted"), icon: "smile", run: () => showReactors(message) },
      "-",
      ...shortcuts(message),
      "-",
      canMove(message) && { label: t("Move to another channel"), icon: "swap", run: () => move(message) },
      removeFileItem(message),
      message.preview && canDelete(message) &&
      { label: t("Remove the preview"), icon: "close", run: () => askToRemovePreview(message) },
      canDelete(message) &&
      {
        label: t("Delete"),
        icon: "delete",
        danger: true,
        hint: hint(t("Del|key")),
        run: () => askToDelete(message),
      },
    ],
  });
}
