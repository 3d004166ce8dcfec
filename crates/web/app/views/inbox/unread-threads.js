// The threads with unread replies, inside the card of their conversation in "All unread".

import { get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { resets } from "../../store/connection.js";
import { levelOf, mayBeCut, newItems } from "../../store/inbox.js";
import { isJoined } from "../../store/joined.js";
import { countReplies, isGone, message, readPage, removals } from "../../store/messages.js";
import { channelPath } from "../../store/router.js";
import { isShared } from "../../store/session.js";
import { isUnreadReply, lastReplies } from "../../store/thread-reads.js";
import { justBefore } from "../../store/unread.js";
import { Loading, useLoad } from "../ui/loading.js";
import { useSteady } from "../ui/steady.js";
import { useWatch } from "../ui/watch.js";
import { Answer } from "./card.js";
import { reactableMessages } from "./shown.js";
/** @import { UnreadThreadList } from "../../api/types.js" */

/**
 * `first` and `last` are its oldest and its newest unread reply. With `isCut`, the inbox may have older ones.
 * @typedef {{ channel: string, thread: string, first: string, last: string, count: number, isCut?: boolean }} UnreadThread
 */

const REPLIES_PAGE = 20;
/** A longer backlog is read in its thread. */
const REPLIES_MAX = 100;

/** @param {import("../../api/types.js").Event} event */
function changesThreads({ type, message }) {
  if (type === "inbox_changed" || type === "conversation_read") return true;
  const isReply = message?.thread && (type === "message_posted" || type === "message_deleted");
  return isReply && isJoined(message.channel) && levelOf(message.channel) !== "mute";
}

/**
 * The server's list has the replies behind the conversations' positions, and the inbox adds the earlier ones of followed threads.
 * @param {UnreadThread[]} listed
 */
function withInbox(listed) {
  const all = new Map(listed.map((one) => [one.thread, one]));
  const items = newItems.value.filter(({ thread, edited }) => thread && !edited);
  for (const thread of new Set(items.flatMap((one) => one.broadcast ? [] : one.thread ?? []))) {
    // A thread's position also ends its replies that the conversation shows.
    const own = items.filter((one) => one.thread === thread);
    const known = all.get(thread);
    const ids = [...own.map(({ id }) => id), ...known ? [known.first, known.last] : []].sort();
    const count = Math.max(own.filter(({ broadcast }) => !broadcast).length, known?.count ?? 0);
    const isCut = mayBeCut((one) => one.thread === thread);
    all.set(thread, { channel: own[0].channel, thread, first: ids[0], last: ids[ids.length - 1], count, isCut });
  }
  return [...all.values()].sort((a, b) => a.thread < b.thread ? -1 : 1);
}

export function useUnreadThreads() {
  /** @type {() => Promise<UnreadThreadList>} */
  const read = async () => isShared() ? await get("/v1/threads/unread") : { threads: [], has_more: false };
  const list = useLoad("", read);
  useWatch(changesThreads, list.reload);

  useEffect(() => {
    if (list.value) lastReplies.value = new Map(list.value.threads.map((one) => [one.thread, one]));
  }, [list.value]);

  const listed = (list.value?.threads ?? []).filter((one) => isUnreadReply(one.thread, one));
  /** @type {Map<string, UnreadThread[]>} */
  const byChannel = new Map();
  for (const one of withInbox(listed)) {
    if (levelOf(one.channel) !== "mute") byChannel.set(one.channel, [...byChannel.get(one.channel) ?? [], one]);
  }
  return { byChannel, list };
}

/**
 * The unread replies of one thread, below its first message.
 * @param {{ unread: UnreadThread, above: string[], shown: Map<string, string[]> }} props
 * The card shows the messages `above` by itself. `shown` gets the ids of the loaded replies.
 */
export function UnreadReplies({ unread, above, shown }) {
  const { channel, thread, first, last } = unread;
  const [limit, setLimit] = useState(REPLIES_PAGE);
  const [isAnswering, setAnswering] = useState(false);
  // A new reply would move the cards below.
  const total = useSteady(message(thread)?.reply_count ?? 0, (held, wanted) => held || wanted);
  const read = () => readPage(channel, thread, { order: "asc", after: justBefore(first), limit });
  const replies = useLoad(thread, read, [first, last, total, limit, resets.value]);

  removals.value;
  const page = replies.value;
  const loaded = page?.messages.map(({ id }) => id) ?? [];
  shown.set(thread, loaded);
  const living = loaded.filter((id) => !isGone(id));
  const ids = living.filter((id) => !above.includes(id));

  const href = channelPath(channel, first, thread);
  const earlier = page && !page.has_more ? countReplies(message(thread)) - living.length : 0;
  const rest = limit < REPLIES_MAX
    ? h("button", { type: "button", class: "link", onClick: () => setLimit(REPLIES_MAX) }, t("Show more"))
    : h("a", { class: "link", href: channelPath(channel, ids.at(-1), thread) }, t("Read on in the thread"));
  const reply = { type: "button", class: "link", onClick: () => setAnswering(true) };
  return h(
    "div",
    { class: "answers", role: "group", "aria-label": t("New replies"), "data-thread": thread },
    earlier > 0 &&
      h("a", { class: "link", href }, plural(earlier, "Show {count} earlier reply", "Show {count} earlier replies")),
    reactableMessages(ids),
    (!page || Boolean(replies.error)) && h(Loading, { of: replies, rows: 1 }),
    page?.has_more && rest,
    isAnswering
      ? h(Answer, { place: { channel, thread }, echoes: false })
      : h("button", reply, icon("reply", "s"), t("Reply in thread")),
  );
}
