// The user's conversations. A cluster with accounts keeps them. In a cluster without accounts, the browser does.

import { channelApi, request, withQuery } from "../api/client.js";
import { signal } from "../lib/signal.js";
import { coalesced } from "./batch.js";
import { loadChanges } from "./changes.js";
import { channels, isDirect, isPrivate, learnChannel, patchChannel } from "./channels.js";
import { draftedChannels, dropDrafts } from "./drafts.js";
import { read, write } from "./keep.js";
import { channelsWithPolls } from "./poll-drafts.js";
import { isGuest, isShared, me } from "./session.js";
import { findNewest } from "./unread.js";
/** @import { OwnConversations } from "../api/types.js" */

export const joined = signal(/** @type {ReadonlySet<string>} */ (new Set()));
/** Whether `joined` has come from the server or the snapshot. */
export const isJoinedKnown = signal(false);

/** @param {string} key */
export const isJoined = (key) => joined.value.has(key);

/** The conversations of the cluster's last response. @type {ReadonlySet<string>} */
let listed = new Set();

/** Right after a join, the web app knows nothing of a channel's earlier messages. @param {string} key */
export const isUnreadKnown = (key) => isJoined(key) && (listed.has(key) || !isShared());

/** Whether the user can read a conversation only as its member. @param {string} key */
export const needsMembership = (key) => isPrivate(key) || isGuest();

const keptName = () => `joined:${me()}`;
/** Counts the user's own changes, so that an older response does not undo one. */
let changes = 0;

/** @param {string} key @param {boolean} isIn */
export function setJoined(key, isIn) {
  const next = new Set(isShared() ? joined.peek() : [...joined.peek(), ...read(keptName(), [])]);
  next[isIn ? "add" : "delete"](key);
  changes += 1;
  joined.value = next;
  if (!isShared()) write(keptName(), [...next].sort());
}

/** @param {OwnConversations["conversations"][number] & { read_revision?: unknown }} conversation */
function channelOf(conversation) {
  const { newest: _newest, read: _read, read_revision: _revision, mentions: _mentions, ...channel } = conversation;
  return { closed: false, ...channel };
}

export const loadJoined = coalesced(async () => {
  if (!isShared()) {
    joined.value = new Set(read(keptName(), []));
    isJoinedKnown.value = true;
    for (const key of joined.value) findNewest(key).then((exists) => exists || setJoined(key, false));
    return;
  }
  const [before, drafted] = [changes, [...draftedChannels(), ...channelsWithPolls()]];
  const response = await loadChanges();
  if (before !== changes) loadJoined();
  for (const one of response?.conversations ?? []) learnChannel(channelOf(one));
  listed = new Set(response?.conversations.map(({ name }) => name));
  if (response && before === changes) {
    joined.value = listed;
    // The membership may have ended while the web app was closed.
    drafted.filter((key) => !listed.has(key) && !isDirect(key) && needsMembership(key)).forEach(dropDrafts);
  }
  isJoinedKnown.value = true;
  // The browser kept these until the cluster was closed.
  const earlier = read(keptName(), /** @type {string[]} */ ([]));
  write(keptName(), undefined);
  for (const key of earlier) join(key).catch(() => {});
});

/** The reads of `reloadJoined` that are under way. */
let reloads = 0;

/** Whether the unread states lack no message that came before the last event. */
export const isJoinedCurrent = () => reloads === 0;

/** Loads the list after events may have been missed. */
export async function reloadJoined() {
  reloads += 1;
  await loadJoined().finally(() => reloads -= 1);
}

/** Joins a public channel. It shows at once, and throws an `ApiError` if it is refused. @param {string} key */
export async function join(key) {
  if (isJoined(key) || isPrivate(key)) return;
  setJoined(key, true);
  if (!isShared()) return;
  try {
    await request("POST", `${channelApi(key)}/members`, { handle: me() });
    setJoined(key, true);
  } catch (error) {
    setJoined(key, false);
    throw error;
  }
}

/** It throws an `ApiError`. @param {string} key */
export async function leave(key) {
  if (isShared()) await request("DELETE", withQuery(`${channelApi(key)}/members`, { user: me() }));
  setJoined(key, false);
}

/** Takes a direct conversation from the sidebar, or brings it back. @param {string} key @param {boolean} closed */
export async function setClosed(key, closed) {
  patchChannel({ name: key, closed });
  await request(closed ? "PUT" : "DELETE", `${channelApi(key)}/closed`).catch((error) => {
    patchChannel({ name: key, closed: !closed });
    throw error;
  });
}

/**
 * Opens a direct conversation, or with a title creates a private channel. It gives the key, or throws an `ApiError`.
 * @param {string[]} members the other people
 * @param {string} [title]
 * @returns {Promise<string>}
 */
export async function openConversation(members, title) {
  const { name } = (await request("POST", "/v1/conversations", { members, title })).channel;
  await loadJoined();
  if (channels.peek(name)?.closed) await setClosed(name, false);
  return name;
}
