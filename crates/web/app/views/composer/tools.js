// The buttons that the composer and the editor share.

import { pickEmoji } from "../../emoji/pick.js";
import { t } from "../../lib/language.js";
import { apply } from "./apply.js";
import { insertWord } from "./format.js";
import { tool } from "./formats.js";

/** @import { FieldRef } from "./formats.js" */

/** @param {FieldRef} field @param {string} word */
export const insert = ({ current }, word) => current && apply(current, insertWord(current, word));

/**
 * Returns the function that puts the selection back. Chromium moves the caret to the start when a dialog closes.
 * @param {FieldRef} field
 */
export function keepSelection({ current }) {
  const { selectionStart = 0, selectionEnd = 0 } = current ?? {};
  return () => current?.setSelectionRange(selectionStart, selectionEnd);
}

/** @param {FieldRef} field */
export const emojiButton = (field) =>
  tool(t("Emoji"), "smile", async ({ currentTarget }) => {
    const restore = keepSelection(field);
    const name = await pickEmoji(currentTarget);
    restore();
    if (name) insert(field, `:${name}: `);
  }, { "aria-haspopup": "dialog" });
