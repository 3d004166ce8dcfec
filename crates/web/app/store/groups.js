// The team's groups of people. The web app loads all, because a team has few. A guest sees none.

import { getOrNull } from "../api/client.js";
import { signal } from "../lib/signal.js";
import { coalesced } from "./batch.js";
import { dueRenewal } from "./changes.js";
import { isGuestAccount } from "./people.js";
import { isGuest, isShared, me } from "./session.js";
/** @import { Group } from "../api/types.js" */

/** A sync with the company's directory causes many events. */
const PAUSE_MS = 1_000;

export const groups = signal(/** @type {Group[]} */ ([]));
let timer = 0;

export const loadGroups = coalesced(async () => {
  timer = 0;
  const next = isShared() && !isGuest() && (await dueRenewal() ?? await getOrNull("/v1/groups"))?.groups;
  if (next && JSON.stringify(next) !== JSON.stringify(groups.peek())) groups.value = next;
});

export const loadGroupsSoon = () => timer ||= setTimeout(loadGroups, PAUSE_MS);

/** @param {string} name the present handle, or the first one */
export const findGroup = (name) => groups.value.find(({ key, handle }) => name === handle || name === key);

/** The group that a mention reaches. A guest's message mentions none. @param {string} name @param {string} [author] */
export function mentionedGroup(name, author) {
  const group = findGroup(name);
  return group && author && isGuestAccount(author) ? undefined : group;
}

/** Whether a mention of this name reaches the user. @param {string} name @param {string} [author] */
export const meansMe = (name, author) => name === me() || Boolean(mentionedGroup(name, author)?.joined);
