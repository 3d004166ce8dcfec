// The buttons that the composer and the editor share.

import { pickEmoji } from "../../emoji/pick.js";
import { apply } from "./apply.js";
import { insertWord } from "./format.js";
import { tool } from "./formats.js";

/** @import { FieldRef } from "./formats.js" */

/** @param {FieldRef} field @param {string} word */
export const insert = ({ current }, word) => current && apply(current, insertWord(current, word));

/** @param {FieldRef} field */
export const emojiButton = (field) =>
  tool("Emoji", "smile", async ({ currentTarget }) => {
    const name = await pickEmoji(currentTarget);
    if (name) insert(field, `:${name}: `);
  }, { "aria-haspopup": "dialog" });
