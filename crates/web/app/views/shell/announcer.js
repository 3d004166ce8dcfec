// Tells screen readers of new messages on the screen, of new items in the inbox, and of the user's stored posts.

import { memo } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { plural, t } from "../../lib/language.js";
import { effect } from "../../lib/signal.js";
import { lastEphemeral } from "../../store/apps.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { onEvent } from "../../store/events.js";
import { inboxItems, isReminder, isShownIn, summary } from "../../store/inbox.js";
import { isJoined } from "../../store/joined.js";
import { mayBeForMe, mentionsMe } from "../../store/mentions.js";
import { peekMessage, reread } from "../../store/messages.js";
import { lastStored } from "../../store/outbox.js";
import { loadPeople } from "../../store/people.js";
import { isQuiet } from "../../store/quiet.js";
import { openChannel, route } from "../../store/router.js";
import { isOwnWriting, session } from "../../store/session.js";
import { gistOf, senderOf } from "../conversation/spoken.js";
import { announce, liveRegion } from "../ui/announce.js";
import { newText } from "../ui/back.js";
/** @import { Message, NewItem } from "../../api/types.js" */
/** @import { Said } from "../conversation/spoken.js" */

const PAUSE_MS = 2_000;
const RECENT_MAX = 20;

/** Collects new items, and says one sentence in each pause at most. @template {{ id: string }} T */
class Digest {
  /** @type {T[]} */
  #unheard = [];
  #timer = 0;
  #sentenceOf;

  /** @param {(unread: T[]) => string | Promise<string>} sentenceOf */
  constructor(sentenceOf) {
    this.#sentenceOf = sentenceOf;
  }

  /** @param {T} one */
  add(one) {
    this.#unheard.push(one);
    this.#timer ||= setTimeout(() => this.#speak(), PAUSE_MS);
  }

  /** @param {string} id */
  drop(id) {
    this.#unheard = this.#unheard.filter((one) => one.id !== id);
  }

  async #speak() {
    const unread = this.#unheard.splice(0);
    this.#timer = 0;
    if (unread.length) announce(await this.#sentenceOf(unread));
  }
}

/** The last arrivals that may become items. They save a request for the text. @type {Message[]} */
let recent = [];

/** @param {Said[]} messages */
const sentenceOfMessages = (messages) =>
  messages.length > 1
    ? plural(messages.length, "{count} new message", "{count} new messages")
    : `${senderOf(messages[0])}: ${gistOf(messages[0])}`;

/** @param {string} id */
async function findMessage(id) {
  const known = peekMessage(id) ?? recent.findLast((message) => message.id === id);
  if (!known) await reread(id);
  return known ?? peekMessage(id);
}

/** @param {{ id: string, reason: string }[]} items */
async function sentenceOfItems(items) {
  const message = items.length === 1 && await findMessage(items[0].id);
  if (!message) return newText(items.length);

  await loadPeople([message.user]).catch(() => {});
  const values = { sender: senderOf(message), channel: labelOf(message.channel), text: gistOf(message) };
  if (isReminder(items[0])) return t("Reminder: {text}", values);
  return isDirect(message.channel)
    ? t("Direct message from {sender}: {text}", values)
    : t("New for you in {channel}, from {sender}: {text}", values);
}

const onScreen = new Digest(sentenceOfMessages);
const elsewhere = new Digest(sentenceOfItems);

/** @param {Pick<NewItem, "channel" | "thread" | "broadcast">} message */
const isOnScreen = (message) =>
  isShownIn(message, openChannel() ?? "") ||
  Boolean(message.thread && message.thread === route.peek().query.get("thread"));

/** @param {import("../../store/events.js").Heard} event */
function hear(event) {
  const { type, message, isArrival } = event;
  if (!message) return;

  if (type === "message_deleted") [onScreen, elsewhere].forEach((digest) => digest.drop(message.id));
  if (!isArrival || isOwnWriting(message)) return;
  if (isOnScreen(message)) return onScreen.add(message);

  if (mayBeForMe(message, event)) recent = [...recent, message].slice(-RECENT_MAX);
  // A cluster without accounts has no inbox.
  if (!summary.peek() && isJoined(message.channel) && mentionsMe(message)) {
    elsewhere.add({ id: message.id, reason: "mention" });
  }
}

function hearEphemeral() {
  const message = lastEphemeral.peek();
  if (message && message.channel === openChannel()) onScreen.add(message);
}

/** An item is announced only once, also if Undo brings it back. Returns the function that ends it. */
function watchInbox() {
  /** @type {Set<string>} */
  const known = new Set();
  /** The newest item at the start. Older ones move up into the summary as others are done. @type {string | undefined} */
  let newest;
  const keyOf = (/** @type {NewItem} */ { id, reason }) => `${id} ${reason}`;
  const isUnannounced = (/** @type {NewItem} */ item) =>
    newest !== undefined && !known.has(keyOf(item)) &&
    (isReminder(item) || item.edited || (item.id > newest && !isOnScreen(item)));

  return effect(() => {
    const items = summary.value?.items;
    if (!items) return;

    if (!isQuiet(session.peek())) inboxItems.value.filter(isUnannounced).forEach((item) => elsewhere.add(item));
    for (const item of items) known.add(keyOf(item));
    newest ??= items.map(({ id }) => id).sort().at(-1) ?? "";
  });
}

export const Announcer = memo(() => {
  useEffect(() => {
    const ends = [
      onEvent(hear),
      watchInbox(),
      lastEphemeral.subscribe(hearEphemeral),
      lastStored.subscribe(() => announce(t("Message sent"))),
    ];
    return () => ends.forEach((end) => end());
  }, []);
  return liveRegion();
});
