// Notifications of the browser, while the page is open: one for each new item of the inbox.

import { loadEmoji } from "../../emoji/emoji.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { onEvent } from "../../store/events.js";
import { loadInbox, newItems, summary } from "../../store/inbox.js";
import { read } from "../../store/keep.js";
import { mayBeForMe, mentionsMe } from "../../store/mentions.js";
import { isInChannel, peekMessage, readPage, reread } from "../../store/messages.js";
import { loadPeople } from "../../store/people.js";
import { channelPath, go, openChannel, route } from "../../store/router.js";
import { me } from "../../store/session.js";
import { timelineOf } from "../../store/timelines.js";
import { readUpTo } from "../../store/unread.js";
import { mentioned } from "../../text/plain.js";
import { isSidebarOpen } from "./back.js";
import { gistOf, senderOf } from "./spoken.js";
/** @import { Message } from "../../api/types.js" */

const OLD_MS = 60_000;
const THREADS_MAX = 1_000;

/** Without an inbox: whether the user wrote in a thread. @type {Map<string, Promise<boolean>>} */
const threads = new Map();

/** The permission comes last, because reading it takes about half a millisecond. */
const isOn = () => read("notices", false) && "Notification" in window && Notification.permission === "granted";

/** @param {string} channel @param {string} thread */
async function findPart(channel, thread) {
  const [page] = await Promise.all([readPage(channel, thread, {}).catch(() => null), reread(thread)]);
  return [peekMessage(thread), ...page?.messages ?? []].some((message) => message?.user === me());
}

/** @param {Message} message */
function isForUser(message) {
  const { id, channel, thread } = message;
  if (summary.value) return mayBeForMe(message) && loadInbox().then(() => newItems.value.some((one) => one.id === id));
  if (isDirect(channel) || mentionsMe(message)) return true;
  if (thread && !threads.has(thread)) threads.set(thread, findPart(channel, thread));
  return thread && threads.get(thread);
}

/** @param {Message} message */
function isSeen(message) {
  const { channel, id, thread } = message;
  if (isInChannel(message) && readUpTo(channel) >= id) return true;
  if (openChannel() !== channel || !document.hasFocus() || isSidebarOpen.value) return false;
  return (isInChannel(message) && timelineOf(channel).isFollowing) ||
    (Boolean(thread) && route.value.query.get("thread") === thread);
}

/** @param {Message} message */
async function show(message) {
  const { channel, id, user, text } = message;
  // A notification cannot change after it is shown.
  await Promise.allSettled([loadPeople([user, ...mentioned(text)]), text.includes(":") && loadEmoji()]);
  const title = isDirect(channel) ? senderOf(message) : `${senderOf(message)} in ${labelOf(channel)}`;
  // The tag allows one for each conversation, also if several tabs are open.
  const options = { body: gistOf(message), tag: channel };
  try {
    const notification = new Notification(title, options);
    notification.onclick = () => {
      window.focus();
      go(channelPath(channel, id));
      notification.close();
    };
  } catch {
    // Chrome on Android shows none for a page that is open.
  }
}

export function startNotifications() {
  onEvent(async ({ type, message }) => {
    if (type !== "message_posted" || !message) return;
    if (threads.size > THREADS_MAX) threads.clear();
    if (message.user === me()) return void (message.thread && threads.set(message.thread, Promise.resolve(true)));
    if (Date.now() - Date.parse(message.posted_at) > OLD_MS || !isOn()) return;
    if (await isForUser(message) && !isSeen(message)) await show(message);
  });
}
