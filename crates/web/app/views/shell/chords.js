// Reads and shows the keys of an action, such as "Mod+Shift+A".

import { COMMAND, IS_MAC } from "../../lib/device.js";
import { t } from "../../lib/language.js";

/** @type {Record<string, string>} */
const NAMES = { Mod: COMMAND, Shift: t("Shift|key"), Alt: t("Alt|key"), ArrowUp: "↑", ArrowDown: "↓" };

/** @param {string} keys */
export const showChord = (keys) => keys.split("+").map((key) => NAMES[key] ?? key).join(" ");

/** A keyboard without Latin letters counts by the key's position. @param {KeyboardEvent} event */
function keyOf({ key = "", code = "" }) {
  if (key === " ") return code;
  return /^(?!\p{sc=Latin})\p{L}$/u.test(key) ? code.replace(/^Key/, "") : key;
}

/** On a Mac, Ctrl with a letter edits the text, so only Cmd counts there. @param {KeyboardEvent} event @param {string} keys */
export function isChord(event, keys, isMac = IS_MAC) {
  const [key, ...held] = keys.toLowerCase().split("+").reverse();
  const [hasMod, hasOther] = isMac ? [event.metaKey, event.ctrlKey] : [event.ctrlKey, event.metaKey];
  // Many layouts need Shift for a sign.
  const fitsShift = /^\W$/.test(key) || event.shiftKey === held.includes("shift");
  return keyOf(event).toLowerCase() === key && hasMod === held.includes("mod") && !hasOther && fitsShift &&
    event.altKey === held.includes("alt");
}
