// Notifications of the browser, while the web app is open: one for each new item of the inbox.
// Pushes take over while it is closed.

import { loadEmoji } from "../../emoji/emoji.js";
import { t } from "../../lib/language.js";
import { effect } from "../../lib/signal.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { onEvent } from "../../store/events.js";
import { hearsAll, inboxItems, isReminder, loadInbox, newItems, summary } from "../../store/inbox.js";
import { read } from "../../store/keep.js";
import { mayBeForMe, mentionsMe } from "../../store/mentions.js";
import { isInChannel, peekMessage, readPage, reread } from "../../store/messages.js";
import { loadPeople } from "../../store/people.js";
import { playsSound, wantsNotifications } from "../../store/preferences.js";
import { isQuiet } from "../../store/quiet.js";
import { channelPath, go, openChannel, route } from "../../store/router.js";
import { confirmed, isOwnWriting, me, session } from "../../store/session.js";
import { isUserActive } from "../../store/signals.js";
import { timelineOf } from "../../store/timelines.js";
import { idAt, onStoredRead, readUpTo } from "../../store/unread.js";
import { mentioned } from "../../text/plain.js";
import { gistOf, senderOf } from "../conversation/spoken.js";
import { isWatching } from "../conversation/watching.js";
import { isSidebarOpen } from "../ui/back.js";
/** @import { Event, Message, NewItem } from "../../api/types.js" */

const OLD_MS = 60_000;
const THREADS_MAX = 1_000;

/** Without an inbox: whether the user wrote in a thread. @type {Map<string, Promise<boolean>>} */
const threads = new Map();

/** The permission comes last, because reading it takes about half a millisecond. */
// deno-lint-ignore texts/untranslated
const isOn = () => read("notices", false) && "Notification" in window && Notification.permission === "granted";

/** @param {string} channel @param {string} thread */
async function findPart(channel, thread) {
  const [page] = await Promise.all([readPage(channel, thread, {}).catch(() => null), reread(thread)]);
  return [peekMessage(thread), ...page?.messages ?? []].some((message) => message?.user === me());
}

/** @param {Message} message @param {Event} event */
function isForUser(message, event) {
  const { id, channel, thread } = message;
  if (summary.value) {
    return mayBeForMe(message, event) && loadInbox().then(() => inboxItems.value.some((one) => one.id === id));
  }
  if (isDirect(channel) || mentionsMe(message)) return true;
  if (thread && !threads.has(thread)) threads.set(thread, findPart(channel, thread));
  return thread && threads.get(thread);
}

/** No read position covers a mention that came after the post. @param {Message} message @param {boolean | null} [isLate] */
function isSeen(message, isLate) {
  const { channel, id, thread } = message;
  if (!isLate && isInChannel(message) && readUpTo(channel) >= id) return true;
  if (openChannel() !== channel || !isWatching() || isSidebarOpen.value) return false;
  // In a narrow window, a thread takes the place of its channel.
  const isChannelShown = Boolean(document.querySelector("[data-testid=messages]")?.clientHeight);
  return (isInChannel(message) && isChannelShown && timelineOf(channel).isFollowing) ||
    (Boolean(thread) && route.value.query.get("thread") === thread && timelineOf(channel, thread).isFollowing);
}

/** @param {Message} message @param {boolean} isDue whether a reminder brings it back */
function titleOf(message, isDue) {
  const sender = senderOf(message);
  if (isDirect(message.channel)) return isDue ? t("Reminder: {sender}", { sender }) : sender;
  const channel = labelOf(message.channel);
  return isDue
    ? t("Reminder: {sender} in {channel}", { sender, channel })
    : t("{sender} in {channel}", { sender, channel });
}

/** @param {Message} message @param {string} arrived the id of the post, or of the later event that made it an item */
async function show(message, arrived, isDue = false) {
  const { channel, id, user, text } = message;
  // A notification cannot change after it is shown.
  await Promise.allSettled([loadPeople([user, ...mentioned(text)]), text.includes(":") && loadEmoji()]);
  const title = titleOf(message, isDue);
  // The tag allows one for each conversation, also with several tabs and with a push. `worker.js` reads the data.
  const data = { id, arrived, path: channelPath(channel, id) };
  const options = { body: gistOf(message), tag: channel, renotify: true, silent: !playsSound.value, data };
  const worker = await navigator.serviceWorker?.getRegistration();
  const [shown] = await worker?.getNotifications?.({ tag: channel }) ?? [];
  if (shown?.data?.arrived >= arrived || await worker?.showNotification(title, options).then(() => true, () => false)) {
    return;
  }
  const notification = new Notification(title, options);
  notification.onclick = () => {
    window.focus();
    go(data.path);
    notification.close();
  };
}

/** `@here` notifies only people who are active. @param {Message} message @param {NewItem} [item] */
const isForAway = ({ channel, text }, item) =>
  item?.reason !== "everyone" || hearsAll(channel) || /[@＠!](channel|everyone|group)/i.test(text);

/** The event of a due reminder or a keyword names no message, so the inbox must tell which is new. @param {string} at */
async function hearItem(at) {
  const before = new Set(inboxItems.value.map(({ id, reason }) => id + reason));
  await loadInbox();
  for (const item of inboxItems.value.filter(({ id, reason }) => !before.has(id + reason)).reverse()) {
    if (!isReminder(item) && item.reason !== "keyword") continue;
    await reread(item.id);
    const message = peekMessage(item.id);
    if (message && isReminder(item)) await show(message, idAt(at), true);
    else if (message && !isSeen(message)) await show(message, item.id);
  }
}

/** @param {import("../../store/events.js").Heard} event */
async function hear(event) {
  const { type, at, message, isArrival } = event;
  if (type === "inbox_item") return isOn() && !isQuiet(session.value) && hearItem(at);
  const isEdit = type === "message_edited" && !isArrival;
  if (!message || !(isEdit || isArrival)) return;
  const isLater = type === "message_edited";
  if (threads.size > THREADS_MAX) threads.clear();
  if (isOwnWriting(message)) return void (message.thread && threads.set(message.thread, Promise.resolve(true)));
  if (Date.now() - Date.parse(isLater ? at : message.posted_at) > OLD_MS || !isOn() || isQuiet(session.value)) return;
  const item = () => newItems.value.find((one) => one.id === message.id);
  if (isEdit && (!summary.value || item())) return;
  if (!await isForUser(message, event) || (isEdit ? !item()?.edited : isSeen(message, item()?.edited))) return;
  if (isUserActive() || isForAway(message, item())) await show(message, isLater ? idAt(at) : message.id);
}

/** Keeps this browser's subscription as the user wants it. @param {boolean} isWanted */
async function keepPush(isWanted) {
  if (!isWanted && !read("device", null)) return;
  await confirmed;
  const { subscribe, unsubscribe } = await import("../../install/push.js");
  await (isWanted ? subscribe() : unsubscribe());
}

export function startNotifications() {
  onEvent((event) => void hear(event).catch(console.error));
  /** @type {boolean | undefined} */
  let wasWanted;
  // The worker closes the notifications that the user has read, here or elsewhere.
  const tidy = () => {
    if (wasWanted) navigator.serviceWorker?.controller?.postMessage("tidy");
  };
  onStoredRead(tidy);

  effect(() => {
    // Without an inbox, the cluster has no pushes.
    if (!summary.value) return;
    const isWanted = wantsNotifications.value && isOn();
    if (isWanted !== wasWanted) keepPush(wasWanted = isWanted);
    tidy();
  });
}
