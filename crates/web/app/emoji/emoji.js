// Gives the picture for an emoji's name. The most common ones are at hand, and any other name loads the whole table.

import { signal } from "../lib/signal.js";
import { unaliased } from "./custom.js";
import { pictureIn, tableOf } from "./table.js";

/** @import { Table } from "./table.js" */

const RETRY_AFTER_MS = 10_000;

export const COMMON = new Map(Object.entries({
  "+1": "👍",
  white_check_mark: "✅",
  eyes: "👀",
  tada: "🎉",
  pray: "🙏",
  rocket: "🚀",
  heart: "❤️",
  joy: "😂",
  smile: "😄",
  slightly_smiling_face: "🙂",
  thinking_face: "🤔",
  raised_hands: "🙌",
  clap: "👏",
  wave: "👋",
  fire: "🔥",
  warning: "⚠️",
}));

/** Undefined until the table is loaded. */
export const emojiTable = signal(/** @type {Table | undefined} */ (undefined));

/** @type {Promise<void> | undefined} */
let loading;
let failedAt = -Infinity;

/** Loads the table once. It never rejects: after a failure the table stays undefined, and the next call tries again. */
export function loadEmoji() {
  loading ??= fetch(new URL("./table.json", import.meta.url))
    .then((response) => response.json())
    .then((categories) => void (emojiTable.value = tableOf(categories)))
    .catch(() => {
      loading = undefined;
      failedAt = Date.now();
    });
  return loading;
}

/**
 * The picture, or undefined if the name is unknown so far. A component that calls this is drawn again with the table.
 * @param {string} name Without the outer colons, such as `tada` or `+1::skin-tone-3`.
 * @returns {string | undefined}
 */
export function emojiOf(name) {
  if (COMMON.has(name)) return COMMON.get(name);
  const table = emojiTable.value;
  if (table) return pictureIn(table, name) ?? pictureIn(table, unaliased(name));
  if (Date.now() - failedAt > RETRY_AFTER_MS) loadEmoji();
  return COMMON.get(name.split("::")[0]);
}
