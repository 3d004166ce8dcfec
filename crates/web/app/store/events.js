// Applies the gateway's events to the store.

import { guarded } from "../lib/dom.js";
import { endStatus } from "./agents.js";
import { renew } from "./changes.js";
import {
  channels,
  isDirect,
  isGenerated,
  isPrivate,
  learnChannel,
  lostChannels,
  patchChannel,
  refreshChannel,
  reloadChannel,
} from "./channels.js";
import { resets } from "./connection.js";
import { dropDrafts } from "./drafts.js";
import { loadGroups, loadGroupsSoon } from "./groups.js";
import { loadInbox, skipUnread, summary } from "./inbox.js";
import {
  isJoined,
  isJoinedCurrent,
  isUnreadKnown,
  loadJoined,
  needsMembership,
  reloadJoined,
  setJoined,
} from "./joined.js";
import { mayBeForMe, mentionsMe } from "./mentions.js";
import { hearOfChange, hearOfChunk, hearOfReply, isInChannel } from "./messages.js";
import { learnPerson, refreshPerson, UNSET } from "./people.js";
import {
  confirmed,
  hasOnCall,
  isGuest,
  isOwnWriting,
  isShared,
  loadSession,
  loadTeam,
  me,
  restart,
} from "./session.js";
import { endTyping } from "./signals.js";
import { arrivesWith } from "./streams.js";
import { noteReply, renewThreadStates } from "./thread-reads.js";
import { addMessage, countArrival, dropTimelines, resetTimelines } from "./timelines.js";
import { findNewest, hasUnread, hearOfMention, hearOfNewest, hearOfRead, markRead } from "./unread.js";
/** @import { Channel, Event, Message } from "../api/types.js" */

/** `isArrival`: the event brings a whole new message. @typedef {Event & { isArrival: boolean }} Heard */

/** An import adds thousands of messages a second. */
const IMPORT_PAUSE_MS = 2_000;
/** In a larger channel, too many pages would ask for the new number of members. */
export const RECOUNTED_MAX = 200;
const INBOX_CHANGES = ["inbox_changed", "inbox_item", "channel_removed", "messages_moved"];

/** @type {Set<(event: Heard) => void>} */
const listeners = new Set();
/** @type {Set<string>} */
const importing = new Set();

/** Calls `hear` with each event, after the store has it. Returns the function that ends it. @param {(event: Heard) => void} hear */
export function onEvent(hear) {
  listeners.add(hear);
  return () => void listeners.delete(hear);
}

/** Calls `load` at the start, after each event of these types, and after a reset. @param {string[]} types @param {() => unknown} load */
export function keepLoaded(types, load) {
  onEvent(({ type }) => types.includes(type) && load());
  resets.subscribe(load);
  confirmed.then(load);
}

/** @param {Message} message */
function hearPost(message) {
  const { channel: key, id, thread, user } = message;
  addMessage(message);
  endTyping(user);
  endStatus(message);
  if (thread) hearOfReply(thread);
  // The event of a new private conversation can come before the list that has it.
  const isOwn = isJoined(key) || isPrivate(key);
  const wasRead = !hasUnread(key);
  if (isOwn && !isOwnWriting(message) && !message.stream && mentionsMe(message)) hearOfMention(key, id);
  if (isInChannel(message)) {
    hearOfNewest(key, id);
    if (channels.peek(key)?.closed) patchChannel({ name: key, closed: false });
  } else if (thread && !isOwnWriting(message) && isJoined(key)) {
    noteReply(thread, { channel: key, last: id });
  }
  if (!isOwnWriting(message) || thread || !isJoinedCurrent()) return;
  if (!isUnreadKnown(key)) skipUnread(key, true);
  else if (wasRead) markRead(key, id);
}

/** A streamed message counts at its end. @param {Message} message */
function hearEnd(message) {
  const { channel: key, id } = message;
  countArrival(message);
  if (isJoined(key) && !isOwnWriting(message) && mentionsMe(message)) hearOfMention(key, id, true);
}

/** @param {Event} event @param {string} key */
function hearMember({ type, member }, key) {
  const isOwn = member === me() && isShared();
  if (isOwn && type === "member_removed") {
    setJoined(key, false);
    if (needsMembership(key)) return [dropDrafts, dropTimelines].forEach((drop) => drop(key));
  }
  if (isOwn || isDirect(key)) loadJoined();
  if (isOwn && isPrivate(key)) resetTimelines(key);
  const count = channels.peek(key)?.member_count ?? 0;
  if (count > RECOUNTED_MAX) patchChannel({ name: key, member_count: count + (type === "member_added" ? 1 : -1) });
  else refreshChannel(key);
}

/** It may be a deleted channel that returns with its members and messages. @param {string} type @param {Channel} channel */
function hearNewChannel(type, channel) {
  const wasLost = lostChannels.has(channel.name);
  if (type === "channel_created") learnChannel(channel);
  if (isShared()) loadJoined();
  if (!wasLost) return;

  resetTimelines(channel.name);
  loadInbox();
}

/** @param {Event} event @param {Channel} channel */
function hearChannel(event, channel) {
  const { type } = event;
  const key = channel.name;
  if (type === "conversation_read") hearOfRead(event);
  else if (type === "conversation_opened" || type === "channel_created") hearNewChannel(type, channel);
  else if (type === "conversation_closed" || type === "conversation_reopened") {
    patchChannel({ name: key, closed: type === "conversation_closed" });
  } else if (type === "member_added" || type === "member_removed") hearMember(event, key);
  else if (type === "channel_changed" && (channel.private || isPrivate(key))) reloadChannel(key);
  else if (type === "channel_changed") learnChannel(channel);
  else if (type === "channel_removed") {
    lostChannels.add(key);
    channels.delete(key);
    setJoined(key, false);
    dropTimelines(key);
  } else if (type === "messages_moved") {
    if (event.moved_out) hearOfChange(event.moved_out);
    else if (!isShared()) findNewest(key);
    resetTimelines(key);
  } else if (type === "messages_imported" && !importing.has(key)) {
    importing.add(key);
    setTimeout(() => importing.delete(key) && resetTimelines(key), IMPORT_PAUSE_MS);
  }
}

/** @param {Event} event */
function changesInbox(event) {
  const { type, message, member } = event;
  if (!message) return INBOX_CHANGES.includes(type) || member === me();
  if (type === "message_posted") return mayBeForMe(message, event);
  const isListed = summary.peek()?.items.some(({ id }) => id === message.id);
  return type === "message_edited" ? isListed || mayBeForMe(message, event) : type === "message_deleted" && isListed;
}

/** @param {Event} event */
export function hearEvent(event) {
  const { type, message, channel, account } = event;
  // The cluster was closed after the web app was opened.
  if (isGenerated(message?.channel ?? channel?.name ?? "") && !isShared()) return restart();
  if (message && type === "message_grown") return hearOfChunk(message);
  const heard = { ...event, isArrival: arrivesWith(event) };
  if (message && type === "message_posted") {
    if (event.channel_created) [refreshChannel, resetTimelines].forEach((refresh) => refresh(message.channel));
    hearPost(message);
  } else if (message) {
    hearOfChange(message.id, message);
    if (heard.isArrival) hearEnd(message);
    if (message.thread && type === "message_deleted") hearOfChange(message.thread);
  } else if (account) {
    learnPerson({ display_name: null, ...UNSET, ...account });
    // The event does not say whether the account is removed.
    refreshPerson(account.handle);
    // Without a primary, the session would not report a new guest.
    if (account.handle === me()) (isGuest() === (account.reach === "guest") ? loadSession : restart)();
  } else if (type === "preferences_changed") loadSession();
  else if (type === "team_changed") loadTeam();
  else if (["rings_changed", "on_call_changed"].includes(type) && !hasOnCall()) loadTeam();
  else if (type === "group_changed") loadGroupsSoon();
  else if (channel) hearChannel(event, channel);
  if (changesInbox(event)) loadInbox();
  if (type === "inbox_changed") renewThreadStates();
  for (const hear of [...listeners]) guarded(() => hear(heard));
}

/** Reads the user's conversations, inbox, groups and people: in one request, if the gateway can. */
export async function loadOwn() {
  const renewal = renew();
  reloadJoined();
  loadGroups();
  if (!await renewal) loadInbox();
}

/** Events may have been missed, so all that is shown is read again. */
export function hearReset() {
  resetTimelines();
  loadOwn();
  channels.keys().forEach(refreshChannel);
  resets.value += 1;
  renewThreadStates();
}
