// The dialog that lists the keys.

import { h } from "../../lib/dom.js";
import { enterKey } from "../../store/preferences.js";
import { openDialog } from "../ui/dialog.js";

/** Each line has an action, and its keys. @type {() => Record<string, string[][]>} */
const allKeys = () => ({
  Navigation: [
    ["Search, or go to a conversation", "Ctrl K"],
    ["Previous or next conversation", "Alt ↑", "Alt ↓"],
    ["Previous or next unread conversation", "Alt Shift ↑", "Alt Shift ↓"],
    ["Mark the conversation as read", "Shift Esc"],
    ["Close, or return to the composer", "Esc"],
    ["Show this list", "Ctrl /"],
  ],
  Writing: [
    ["Send", enterKey.value === "sends" ? "Enter" : "Ctrl Enter"],
    ["New line", enterKey.value === "sends" ? "Shift Enter" : "Enter"],
    ["Bold, italic", "Ctrl B", "Ctrl I"],
    ["Strikethrough", "Ctrl Shift X"],
    ["Code", "Ctrl Shift C"],
    ["Link", "Ctrl Shift U"],
    ["Numbered list", "Ctrl Shift 7"],
    ["Bulleted list", "Ctrl Shift 8"],
    ["Quote", "Ctrl Shift 9"],
    ["Scroll the messages", "Page Up", "Page Down"],
    ["Edit your last message", "↑"],
    ["Go to the messages", "Shift Tab"],
  ],
  "On a message": [
    ["Move between messages", "↑", "↓", "Home", "End"],
    ["Reply in thread", "T"],
    ["React", "R"],
    ["Forward", "F"],
    ["Save for later", "L"],
    ["Star for the channel", "S"],
    ["Copy link", "C"],
    ["Mark as unread", "U"],
    ["Edit", "E"],
    ["Delete", "Delete"],
  ],
});

/** @param {string} command the name of the key that this system has for Ctrl */
export function openKeys(command) {
  const line = (/** @type {string[]} */ [action, ...keys]) =>
    h(
      "div",
      null,
      h("dt", null, action),
      h("dd", null, keys.map((key) => h("kbd", null, key.replace("Ctrl", command)))),
    );
  const group = (/** @type {[string, string[][]]} */ [title, lines]) =>
    h("section", null, h("h3", null, title), h("dl", null, lines.map(line)));
  openDialog(
    { title: "Keyboard shortcuts", testid: "keys", class: "shortcuts" },
    () => Object.entries(allKeys()).map(group),
  );
}
