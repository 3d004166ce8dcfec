// All unread messages in one view: a card for each conversation with its threads, in the order of the sidebar.
// Looking marks nothing as read.

import { h } from "../../lib/dom.js";
import { useEffect, useMemo, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { iconOf, labelOf, titleOf } from "../../store/channels.js";
import { resets } from "../../store/connection.js";
import { isShownIn, newItems, setThreadPosition } from "../../store/inbox.js";
import { isJoinedKnown } from "../../store/joined.js";
import { isGone, readPage, removals } from "../../store/messages.js";
import { channelPath } from "../../store/router.js";
import { sidebarKeys } from "../../store/sidebar.js";
import { justBefore, markRead, markUnread, mentionsIn, readUpTo, sendPositions, unread } from "../../store/unread.js";
import { isBold } from "../ui/back.js";
import { confirmed } from "../ui/dialog.js";
import { LETTERS } from "../ui/letters.js";
import { Loading, useLoad } from "../ui/loading.js";
import { moreButton } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { useSteady } from "../ui/steady.js";
import { toast } from "../ui/toast.js";
import { doneAction, mayPass } from "./actions.js";
import { Card } from "./card.js";
import { Cards } from "./cards.js";
import { cardName, reactableMessages } from "./shown.js";
import { UnreadReplies, useUnreadThreads } from "./unread-threads.js";
/** @import { UnreadThread } from "./unread-threads.js" */

const CONVERSATIONS_PAGE = 15;
const MESSAGES_PAGE = 20;
/** A longer backlog is read in its conversation. */
const MESSAGES_MAX = 100;
/** A busy channel causes no more reads than one in this time. */
const PAUSE_MS = 1_000;

/** @param {string} key */
const newestOf = (key) => unread.get(key)?.newest ?? "";

/** The first unread messages. They are complete up to the id `end`, unless `hasMore`. @param {string} key @param {number} limit */
function useUnread(key, limit) {
  const after = readUpTo(key);
  // A new message would move the cards below.
  const newest = useSteady(newestOf(key), (shown, wanted) => shown || wanted);
  const read = async () => {
    const { messages, has_more: hasMore } = await readPage(key, null, { order: "asc", after, limit });
    const ids = messages.map(({ id }) => id);
    return { ids, hasMore, end: [newest, ...ids.slice(-1)].sort().at(-1) ?? "" };
  };
  const attempt = useLoad(key, read, [after, limit, resets.value]);
  const page = attempt.value ?? { ids: [], hasMore: false, end: "" };

  const isBehind = Boolean(page.end) && !page.hasMore && newest > page.end;
  useEffect(() => {
    const timer = isBehind ? setTimeout(attempt.reload, PAUSE_MS) : 0;
    return () => clearTimeout(timer);
  }, [isBehind, attempt.value]);
  return { ...page, isLoaded: Boolean(attempt.value), attempt };
}

/**
 * Marks a conversation as read up to an id, with these threads. Returns the function that takes it back.
 * @param {string} key @param {string} upTo @param {UnreadThread[]} threads
 */
function markWithThreads(key, upTo, threads) {
  const [before, mentions] = [readUpTo(key), mentionsIn(key)];
  // The conversation's position covers the threads that the user does not follow. A cut one is read in its conversation.
  const isFollowed = (/** @type {string} */ thread) => newItems.value.some((one) => one.thread === thread);
  const own = threads.filter(({ thread, last, isCut }) => !isCut && (last > upTo || isFollowed(thread)));
  for (const { thread, last } of own) setThreadPosition(thread, last);
  markRead(key, upTo);

  return () => {
    for (const { thread, first } of own) setThreadPosition(thread, justBefore(first));
    if (readUpTo(key) > before) markUnread(key, before, mentions);
    sendPositions();
  };
}

/** @param {(() => void)[]} undos */
const offerUndo = (undos) => toast(t("Marked as read."), { undo: () => undos.forEach((undo) => undo()) });

/**
 * The new messages, each with the new replies in its thread, and then the earlier threads.
 * @param {string[]} ids @param {UnreadThread[]} threads @param {Map<string, string[]>} shown
 */
function withThreads(ids, threads, shown) {
  const replies = (/** @type {UnreadThread} */ unread) =>
    h(UnreadReplies, { key: `${unread.thread}-replies`, unread, above: ids, shown });
  const rows = [];
  let done = 0;
  for (const unread of threads.filter(({ thread }) => ids.includes(thread))) {
    const end = ids.indexOf(unread.thread) + 1;
    rows.push(...reactableMessages(ids.slice(done, end)), replies(unread));
    done = end;
  }
  rows.push(...reactableMessages(ids.slice(done)));

  const others = threads.filter(({ thread }) => !ids.includes(thread));
  if (others.length) {
    rows.push(h("p", { key: "others", class: "context other-threads" }, t("Threads with new replies")));
  }
  return [...rows, ...others.flatMap((unread) => [...reactableMessages([unread.thread]), replies(unread)])];
}

/** @param {{ name: string, threads: UnreadThread[] }} props */
function Conversation({ name: key, threads: wanted }) {
  const [limit, setLimit] = useState(MESSAGES_PAGE);
  const { ids: read, hasMore, end, isLoaded, attempt } = useUnread(key, limit);
  const shownReplies = useMemo(() => /** @type {Map<string, string[]>} */ (new Map()), []);
  // A further thread would move the cards below.
  const threads = useSteady(wanted, (shown) => shown.filter((old) => wanted.some((one) => one.thread === old.thread)));
  removals.value;
  const ids = read.filter((id) => !isGone(id));

  // A message that has just arrived was not shown yet, so it stays unread.
  const run = async () => {
    const upTo = hasMore || !end ? newestOf(key) : end;
    const items = newItems.value.filter((item) => isShownIn(item, key) && item.id <= upTo && !item.edited);
    const seen = threads.flatMap((one) => {
      const last = shownReplies.get(one.thread)?.at(-1);
      return last ? { ...one, last } : [];
    });
    if (await mayPass(items, [...ids, ...[...shownReplies.values()].flat()])) {
      offerUndo([markWithThreads(key, upTo, seen)]);
    }
  };
  const actions = [doneAction(run, t("Mark as read"))];
  const count = threads.reduce((sum, one) => sum + one.count, ids.length);
  const where = [
    icon(iconOf(key)),
    h("b", { class: "cut" }, h("bdi", null, titleOf(key))),
    count > 0 &&
    h(
      "span",
      { class: "tag good" },
      plural(count, "{count} new", "{count} new|messages", { count: `${count}${hasMore ? "+" : ""}` }),
    ),
  ];
  const rest = limit < MESSAGES_MAX
    ? h("button", { type: "button", class: "link", onClick: () => setLimit(MESSAGES_MAX) }, t("Show more"))
    : h("a", { class: "link", href: channelPath(key, ids.at(-1) ?? read.at(-1)) }, t("Read on in the conversation"));
  return h(
    Card,
    {
      name: key,
      label: cardName(labelOf(key), ids[0] ?? threads[0]?.first),
      href: channelPath(key),
      where,
      actions,
      place: { channel: key },
      showsAnswers: true,
    },
    isLoaded && withThreads(ids, threads, shownReplies),
    (!isLoaded || Boolean(attempt.error)) && h(Loading, { of: attempt, rows: 1 }),
    read.length > 0 && !count && !hasMore && h("p", { class: "context" }, t("The new messages were deleted.")),
    hasMore && h("p", { class: "context rest" }, rest),
  );
}

/** @param {string[]} keys @param {(key: string) => UnreadThread[]} threadsOf */
async function markAll(keys, threadsOf) {
  const shown = keys.map((key) => ({ key, end: newestOf(key), threads: threadsOf(key) }));
  const text = plural(
    keys.length,
    "This covers {count} conversation, with its threads and the mentions there.",
    "This covers {count} conversations, with their threads and the mentions there.",
  );
  if (await confirmed({ title: t("Mark all as read?"), text, action: t("Mark as read") })) {
    offerUndo(shown.map(({ key, end, threads }) => markWithThreads(key, end, threads)));
  }
}

/** The conversation whose card has the focus in its box. The card must not go while the user writes. */
const answeredKey = () =>
  document.activeElement?.closest(".write")?.closest("[data-group]")?.getAttribute("data-group");

export function Unread() {
  const [count, setCount] = useState(CONVERSATIONS_PAGE);
  // No card moves while the user reads, so a conversation with later messages comes last.
  const placed = useMemo(() => /** @type {Set<string>} */ (new Set()), []);
  const { byChannel, list } = useUnreadThreads();
  const threadsOf = (/** @type {string} */ key) => byChannel.get(key) ?? [];
  // Marking a card without its threads would pass their replies, so no card comes before the list.
  const keys = list.value || list.error ? sidebarKeys().filter((key) => isBold(key) || byChannel.has(key)) : [];
  for (const key of placed) if (!keys.includes(key) && key !== answeredKey()) placed.delete(key);
  for (const key of keys) placed.add(key);
  const all = { type: "button", class: "tool worded", onClick: () => markAll(keys, threadsOf) };
  const cards = [...placed].slice(0, count).map((key) => h(Conversation, { key, name: key, threads: threadsOf(key) }));
  const text = t("New messages appear here, unless their conversation is muted.");
  const empty = isJoinedKnown.value && list.value
    ? h(Empty, { icon: "ok", title: t("You have read everything"), text })
    : h(Loading, { of: list });
  return h(
    Screen,
    {
      name: "unread",
      title: t("All unread"),
      tools: keys.length > 0 && h("button", all, icon("ok"), t("Mark all as read")),
    },
    cards.length > 0 && list.error && h(Loading, { of: list }),
    cards.length ? h(Cards, { hints: [[LETTERS.done, t("Mark as read")]] }, cards) : empty,
    placed.size > count && moreButton(t("Show more conversations"), () => setCount(count + CONVERSATIONS_PAGE)),
  );
}
