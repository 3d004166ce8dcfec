// The mirror: the server's own responses about the user's conversations, inbox and groups, as of one `since`.
// No event and no guess touches it, so the mirror and a difference together equal a whole response.
//
// Without `/v1/me/changes`, or after an error from it, the web app drops the mirror and reads each list from its own
// route.

import { getOrNull, withQuery } from "../api/client.js";
/** @import { Group, InboxSummary, NewItem, OwnConversations } from "../api/types.js" */

/** @typedef {{ since: string, conversations: OwnConversations["conversations"], inbox: InboxSummary, groups: Group[] }} Mirror */
/** @typedef {"sidebar" | "later" | "scheduled" | "drafts" | "calls"} ListName */
/**
 * A response of `/v1/me/changes`, with the conversations of all its pages.
 * @typedef {Omit<Mirror, "groups"> & { whole: boolean, next?: string | null, inbox: { whole: boolean }, groups?: Group[],
 *   stale_people?: string[], lists?: Record<ListName, any> }} Changes
 */
/** @typedef {{ lists?: boolean, people?: string, people_since?: string }} Extras */

const PATH = "/v1/me/changes";
/** The cluster lists this many items of an inbox. */
export const ITEMS_MAX = 5_000;

/** @param {NewItem[]} items */
export const newestFirst = (items) => items.toSorted((a, b) => a.id < b.id ? 1 : -1);

/** It keeps the first page's `since`, so the next call repeats what changed between the pages. @param {Extras & { since?: string }} query */
async function readPages(query) {
  // Only the later pages lack the inbox.
  const first = /** @type {Changes | null} */ (await getOrNull(withQuery(PATH, query)));
  if (!first?.since) return null;

  for (let after = first.next; after;) {
    const page = await getOrNull(withQuery(PATH, { after }));
    if (!page) return null;
    first.conversations.push(...page.conversations);
    after = page.next;
  }
  return first;
}

/** @param {Mirror | null} old @param {Changes} changes @returns {Mirror} */
function merged(old, { since, whole, conversations, inbox, groups = old?.groups ?? [] }) {
  if (whole || !old) return { since, conversations, inbox, groups };

  const unchanged = new Map(old.conversations.map((one) => [one.name, one]));
  for (const { name } of conversations) unchanged.delete(name);

  // A difference has all items of its conversations, and all outside the joined ones.
  const kept = old.inbox.items.filter(({ channel }) => unchanged.has(channel));
  return {
    since,
    conversations: [...unchanged.values(), ...conversations],
    inbox: inbox.whole ? inbox : { ...old.inbox, items: newestFirst([...kept, ...inbox.items]) },
    groups,
  };
}

/**
 * Reads what has changed since `old`. A refusal gives null.
 * @param {Mirror | null} old @param {Extras} extras
 * @returns {Promise<{ mirror: Mirror, changes: Changes } | null>}
 */
export async function advance(old, extras) {
  const changes = await readPages({ since: old?.since, ...extras });
  if (!changes) return null;

  const mirror = merged(old, changes);
  // Only the server knows where to cut an inbox.
  if (old && !changes.inbox.whole && mirror.inbox.items.length >= ITEMS_MAX) return advance(null, extras);
  return { mirror, changes };
}
