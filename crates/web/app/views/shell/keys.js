// The dialog that lists the keys.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { enterKey } from "../../store/preferences.js";
import { openDialog } from "../ui/dialog.js";

const [ALT, SHIFT, ENTER, ESC] = [t("Alt|key"), t("Shift|key"), t("Enter|key"), t("Esc|key")];

/** Each line of a group has an action, and its keys. @type {(command: string) => [string, string[][]][]} */
const allKeys = (command) => [
  [t("Navigation"), [
    [t("Search, or go to a conversation"), `${command} K`],
    [t("Previous or next conversation"), `${ALT} ↑`, `${ALT} ↓`],
    [t("Previous or next unread conversation"), `${ALT} ${SHIFT} ↑`, `${ALT} ${SHIFT} ↓`],
    [t("Mark the conversation as read"), `${SHIFT} ${ESC}`],
    [t("Close, or return to the composer"), ESC],
    [t("Show this list"), `${command} /`],
  ]],
  [t("Writing"), [
    [t("Send"), enterKey.value === "sends" ? ENTER : `${command} ${ENTER}`],
    [t("New line"), enterKey.value === "sends" ? `${SHIFT} ${ENTER}` : ENTER],
    [t("Bold, italic"), `${command} B`, `${command} I`],
    [t("Strikethrough"), `${command} ${SHIFT} X`],
    [t("Code"), `${command} ${SHIFT} C`],
    [t("Link|noun"), `${command} ${SHIFT} U`],
    [t("Numbered list"), `${command} ${SHIFT} 7`],
    [t("Bulleted list"), `${command} ${SHIFT} 8`],
    [t("Quote|noun"), `${command} ${SHIFT} 9`],
    [t("Scroll the messages"), t("Page Up|key"), t("Page Down|key")],
    [t("Edit your last message"), "↑"],
    [t("Go to the messages"), `${SHIFT} ${t("Tab|key")}`],
  ]],
  [t("On a message"), [
    [t("Move between messages"), "↑", "↓", t("Home|key"), t("End|key")],
    [t("Reply in thread"), "T"],
    [t("React"), "R"],
    [t("Forward"), "F"],
    [t("Save for later"), "L"],
    [t("Star for the channel"), "S"],
    [t("Copy link"), "C"],
    [t("Mark as unread"), "U"],
    [t("Edit"), "E"],
    [t("Delete"), t("Delete|key")],
  ]],
];

/** @param {string} command the name of the key that this system has for Ctrl */
export function openKeys(command) {
  const line = (/** @type {string[]} */ [action, ...keys]) =>
    h(
      "div",
      null,
      h("dt", null, action),
      h("dd", null, keys.map((key) => h("kbd", null, key))),
    );
  const group = (/** @type {[string, string[][]]} */ [title, lines]) =>
    h("section", null, h("h3", null, title), h("dl", null, lines.map(line)));
  openDialog(
    { title: t("Keyboard shortcuts"), testid: "keys", class: "shortcuts" },
    () => allKeys(command).map(group),
  );
}
