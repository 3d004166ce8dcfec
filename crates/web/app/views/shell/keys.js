// The dialog that lists the keys.

import { COMMAND } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { enterKey } from "../../store/preferences.js";
import { ACTIONS } from "../composer/actions.js";
import { openDialog } from "../ui/dialog.js";
import { LETTERS } from "../ui/letters.js";
import { showChord } from "./chords.js";

const [SHIFT, ENTER, ESC] = [t("Shift|key"), t("Enter|key"), t("Esc|key")];

/** @param {string} label @param {keyof typeof LETTERS} action */
const letter = (label, action) => [label, LETTERS[action].toUpperCase()];

/** Each line of a group has an action, and its keys. @type {() => [string, string[][]][]} */
const allKeys = () => [
  [t("Navigation"), [
    ...ACTIONS.flatMap(({ label, keys }) => keys ? [[label, showChord(keys)]] : []),
    [t("Close, or return to the composer"), ESC],
    [t("Mark the conversation as read"), ESC, `${SHIFT} ${ESC}`],
  ]],
  [t("Writing"), [
    [t("Send"), enterKey.value === "sends" ? ENTER : `${COMMAND} ${ENTER}`],
    [t("New line"), enterKey.value === "sends" ? `${SHIFT} ${ENTER}` : ENTER],
    [t("Bold, italic"), `${COMMAND} B`, `${COMMAND} I`],
    [t("Strikethrough"), `${COMMAND} ${SHIFT} X`],
    [t("Code"), `${COMMAND} ${SHIFT} C`],
    [t("Link|noun"), `${COMMAND} ${SHIFT} U`],
    [t("Numbered list"), `${COMMAND} ${SHIFT} 7`],
    [t("Bulleted list"), `${COMMAND} ${SHIFT} 8`],
    [t("Quote|noun"), `${COMMAND} ${SHIFT} 9`],
    [t("Scroll the messages"), t("Page Up|key"), t("Page Down|key")],
    [t("Edit your last message"), "↑"],
    [t("Go to the messages"), `${SHIFT} ${t("Tab|key")}`],
  ]],
  [t("On a message"), [
    [t("Move between messages"), "↑", "↓", t("Home|key"), t("End|key")],
    letter(t("Reply in thread"), "reply"),
    letter(t("React"), "react"),
    letter(t("Forward"), "forward"),
    letter(t("Save for later"), "save"),
    letter(t("Pin to channel"), "star"),
    letter(t("Copy link"), "copyLink"),
    letter(t("Mark as unread"), "unread"),
    letter(t("Edit"), "edit"),
    [t("Delete"), t("Delete|key")],
  ]],
  [t("On a card"), [
    letter(t("Reply"), "reply"),
    letter(t("Save for later"), "save"),
    letter(t("Remind me"), "remind"),
    letter(t("Done|mark an item"), "done"),
  ]],
];

export function openKeys() {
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
    () => allKeys().map(group),
  );
}
