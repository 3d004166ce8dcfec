// Opens the emoji picker, which loads on demand.

import { t } from "../lib/language.js";
import { loadNow, loadSheet } from "../lib/lazy.js";
import { notify } from "../store/notice.js";
import { loadEmoji } from "./emoji.js";

/**
 * Gives the chosen name when the picker has closed, or undefined.
 * @param {HTMLElement | null} anchor
 * @param {{ anyName?: boolean }} options With `anyName`, a typed name that no emoji has can be chosen.
 * @returns {Promise<string | undefined>}
 */
export async function pickEmoji(anchor, { anyName = false } = {}) {
  loadEmoji();
  const [picker] = await loadNow(() => Promise.all([import("./picker.js"), loadSheet("emoji/picker.css")])) ?? [];
  if (!picker) notify(t("This did not load. Check your connection, and try again."));
  return picker?.openPicker(anchor, anyName);
}
