// Reads the list of the team's emoji, and reads it again after each change.

import { getOrNull } from "../api/client.js";
import { resets } from "../store/connection.js";
import { onEvent } from "../store/events.js";
import { customs } from "./custom.js";
/** @import { CustomEmoji } from "../api/types.js" */

/** Adding a folder causes one event for each file. */
const PAUSE_MS = 1_000;

let timer = 0;
/** Reads have numbers, because their responses may overtake each other. */
let latest = 0;
let shown = 0;

export async function reloadCustom() {
  clearTimeout(timer);
  timer = 0;
  const own = ++latest;
  /** @type {{ emoji: CustomEmoji[] } | null} */
  const response = await getOrNull("/v1/emoji");
  if (!response || own < shown) return;
  shown = own;
  customs.value = new Map(response.emoji.map((one) => [one.name, one]));
}

export function followEmoji() {
  const reloadSoon = () => timer ||= setTimeout(reloadCustom, PAUSE_MS);
  onEvent(({ type }) => type === "emoji_changed" && reloadSoon());
  resets.subscribe(reloadSoon);
  return reloadCustom();
}
