// The toolbar of the message under the pointer or the focus. The arrow keys move in it.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { quickNames } from "../../emoji/recent.js";
import { Emoji } from "../../emoji/view.js";
import { t } from "../../lib/language.js";
import { isSaved } from "../../store/later.js";
import { isShared, me } from "../../store/session.js";
import { LETTERS } from "../ui/letters.js";
import { openThread, toggleStar } from "./actions.js";
import { canReply, openActions, pickReaction, reactQuickly, toggleSaved } from "./commands.js";
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Message } from "../../store/messages.js" */
/** @import { Reader } from "./reader.js" */

const QUICK_MAX = 3;

/** @param {Message} message @param {string} name @param {() => void} [before] */
export function quickReaction(message, name, before) {
  const onClick = () => {
    before?.();
    reactQuickly(message, name);
  };
  const props = {
    key: name,
    type: "button",
    class: "tool emoji",
    title: `:${name}:`,
    "aria-label": t("React with {emoji}", { emoji: name }),
  };
  return h("button", { ...props, tabindex: before ? undefined : -1, onClick }, h(Emoji, { name }));
}

/** @param {KeyboardEvent} event */
function moveFocus(event) {
  const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  if (!step || event.altKey) return;
  const buttons = [.../** @type {Element} */ (event.currentTarget).querySelectorAll("button")];
  const shown = buttons.filter((button) => button.offsetWidth);
  event.preventDefault();
  shown.at((shown.findIndex((button) => button === event.target) + step) % shown.length)?.focus();
}

/** @param {{ message: Message, reader: Reader, wasVisited: boolean }} props */
export function Toolbar({ message, reader, wasVisited }) {
  /** @type {(name: IconName, label: string, key: string, run: (button: HTMLElement) => unknown, more?: object) => any} */
  const tool = (name, label, key, run, more) => {
    const onClick = (/** @type {Event} */ event) => run(/** @type {HTMLElement} */ (event.currentTarget));
    const props = {
      type: "button",
      class: `tool to-${name}`,
      title: key ? `${label} (${key.toUpperCase()})` : label,
      onClick,
      ...more,
    };
    return h("button", props, wasVisited && icon(name), h("span", { class: "unseen" }, label));
  };
  const isStarred = message.starred_by.includes(me());
  const thread = message.thread ?? message.id;
  return h(
    "div",
    { class: "toolbar", role: "toolbar", "aria-label": t("Message actions"), onKeyDown: moveFocus },
    wasVisited && quickNames(QUICK_MAX).map((name) => quickReaction(message, name)),
    wasVisited && h("span", { class: "divider" }),
    tool("react", t("React"), LETTERS.react, (button) => pickReaction(button, message)),
    canReply(reader) && tool("thread", t("Reply in thread"), LETTERS.reply, () => openThread(thread)),
    // A cluster without accounts has no saved messages.
    isShared()
      ? tool("later", t("Save for later"), LETTERS.save, () => toggleSaved(message), {
        "aria-pressed": isSaved(message.id),
      })
      : tool("pin", t("Pin to channel"), LETTERS.star, () => toggleStar(message), { "aria-pressed": isStarred }),
    tool("more", t("More actions"), "", (button) => openActions(button, message, reader), { "aria-haspopup": "menu" }),
  );
}
