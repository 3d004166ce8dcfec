// Finds channels for a combobox.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural } from "../../lib/language.js";
import { channels, iconOf, isDirect, isGenerated, isPrivate, searchChannels, titleOf } from "../../store/channels.js";
import { fold } from "../../text/found.js";

const MATCHES_MAX = 20;

/** @param {string} key */
export const channelLine = (key) =>
  h("span", { class: "row" }, icon(iconOf(key), "s"), h("b", { class: "cut" }, h("bdi", null, titleOf(key))));

/** Public channels, for a combobox. @param {string} typed @param {AbortSignal} signal */
export async function matchChannels(typed, signal) {
  const { channels } = await searchChannels({ q: typed, limit: MATCHES_MAX }, signal);
  return channels.map(({ name, member_count = 0 }) => ({
    value: name,
    content: [
      channelLine(name),
      h("span", { class: "meta end" }, plural(member_count, "{count} member", "{count} members")),
    ],
  }));
}

/** The server finds only public channels, so the admin's private ones come from the store. @type {typeof matchChannels} */
export async function matchWithPrivate(typed, signal) {
  const fits = (/** @type {string} */ key) =>
    isPrivate(key) && !isDirect(key) && (channels.peek(key)?.title || !isGenerated(key)) &&
    !channels.peek(key)?.archived &&
    fold(titleOf(key)).includes(fold(typed));
  const own = [...channels.keys()].filter(fits).map((value) => ({ value, content: [channelLine(value)] }));
  return [...await matchChannels(typed, signal), ...own];
}
