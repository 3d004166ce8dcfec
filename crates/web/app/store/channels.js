// Channels and direct conversations by key, and their titles. Views ask for those that they show.

import { channelApi, get, getOrNull, withQuery } from "../api/client.js";
import { enumerated, t } from "../lib/language.js";
import { Table } from "../lib/signal.js";
import { batched } from "./batch.js";
import { nameOf } from "./people.js";
import { me } from "./session.js";
/** @import { Channel as Plain } from "../api/types.js" */

/**
 * `name` is the key, and never changes. Only private conversations have `members`.
 * @typedef {Partial<Plain> & { name: string, current_name?: string | null, slack_id?: string, members?: string[],
 *   member_count?: number, joined?: boolean, closed?: boolean }} Channel
 */
/** @typedef {{ channels: Channel[], total: number, next?: string | null, has_more: boolean }} ChannelPage */

/** Responses leave out what is not set. */
const UNSET = {
  title: null,
  topic: null,
  purpose: null,
  private: false,
  archived: false,
  read_only: false,
  bookmarked_at: null,
  retention_days: null,
  current_name: null,
};

/** @type {Table<Channel>} */
export const channels = new Table();
/** Keys by new name and by Slack id. @type {Table<string>} */
const keys = new Table();

/** The keys of the channels that the user has lost while the web app was open. @type {Set<string>} */
export const lostChannels = new Set();

/** The key of a direct conversation, or of a channel that began as a private one. It is no name to show. @param {string} key */
export const isGenerated = (key) => /^[GD][A-Z2-7]{20}$/.test(key);
/** A private channel or a direct conversation. @param {string} key */
export const isPrivate = (key) => isGenerated(key) || Boolean(channels.get(key)?.private);
/** @param {string} key */
export const isDirect = (key) => isGenerated(key) && key.startsWith("D");

const batch = batched(async (names) => {
  /** @type {ChannelPage | null} */
  const page = await getOrNull(withQuery("/v1/directory/channels", { names: names.join(",") }));
  page?.channels.forEach(learnChannel);
});

/** Merges the given fields into a channel's record. @param {Channel} fields */
export function patchChannel(fields) {
  const old = channels.peek(fields.name);
  const next = { ...old, ...fields };
  if (JSON.stringify(next) !== JSON.stringify(old)) channels.set(next.name, next);
  for (const alias of [next.current_name, next.slack_id]) if (alias) keys.set(alias, next.name);
}

/** Takes a whole channel from a response or an event. @param {Channel} whole */
export function learnChannel(whole) {
  lostChannels.delete(whole.name);
  patchChannel({ ...UNSET, ...whole });
}

/** @param {string} key */
export async function reloadChannel(key) {
  const response = await getOrNull(channelApi(key));
  if (response) learnChannel(response.channel);
}

/** Reads a channel with its guests, in place of its plain lookup. @param {string} key @returns {Promise<string[] | null>} */
export async function readGuests(key) {
  batch.have(key);
  const page = await getOrNull(withQuery("/v1/directory/channels", { names: key, details: true }));
  if (!page) return null;

  const { details, ...found } = page.channels[0] ?? {};
  if (found.name) learnChannel(found);
  return details?.guests ?? [];
}

/** Asks for a channel again if it is on the screen, or when it is shown next. @param {string} key */
export function refreshChannel(key) {
  batch.forget(key);
  if (channels.isWatched(key)) batch.want(key);
}

/** Undefined if there is none, and while the server is asked. @param {string} name a key, a name or a Slack id */
export function findChannel(name) {
  batch.want(name);
  return channels.get(name) ?? channels.get(keys.get(name) ?? "");
}

/** Always gives a record, at first perhaps with nothing but the key. @param {string} key @returns {Channel} */
export const channel = (key) => findChannel(key) ?? { name: key };

/** The other members of a direct conversation, or the user alone in a conversation with themselves. @param {string} key */
export function partnersOf(key) {
  const others = channels.get(key)?.members?.filter((handle) => handle !== me());
  return others?.length === 0 ? [me()] : others ?? [];
}

/** "general", or "Tom Becker, Maria". It is never a generated key. @param {string} key */
export function titleOf(key) {
  if (isDirect(key)) return enumerated(partnersOf(key).map(nameOf)) || t("Direct message");
  const { title, current_name } = channels.get(key) ?? channel(key);
  return isGenerated(key) ? title ?? t("Private channel") : title ?? current_name ?? key;
}

/** "#general", or "Tom Becker". @param {string} key */
export const labelOf = (key) => (isDirect(key) ? titleOf(key) : `#${titleOf(key)}`);

/** @param {string} key @returns {"person" | "lock" | "hash"} */
export const iconOf = (key) => (isDirect(key) ? "person" : isPrivate(key) ? "lock" : "hash");

/**
 * Searches public channels.
 * @param {{ q?: string, show?: string, details?: boolean, limit?: number, cursor?: string | null }} query
 * @param {AbortSignal} [signal]
 */
export async function searchChannels(query, signal) {
  /** @type {ChannelPage} */
  const page = await get(withQuery("/v1/directory/channels", query), { signal });
  page.channels.forEach(learnChannel);
  return page;
}
