// The scrolling list of a conversation or a thread, with its dates, its line "New" and its two jump controls.

import { isTouch } from "../../lib/device.js";
import { Fragment, h, memo, Sleep } from "../../lib/dom.js";
import { useEffect, useLayoutEffect, useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { lazy } from "../../lib/lazy.js";
import { daysAgo, showDay, showWeekday } from "../../lib/time.js";
import { ephemeralsIn } from "../../store/apps.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { countReplies, message as messageOf, peekMessage } from "../../store/messages.js";
import { pendingIn } from "../../store/outbox.js";
import { route } from "../../store/router.js";
import { me } from "../../store/session.js";
import { alertViews } from "../alerts/entrance.js";
import { aliasOf } from "../people/author.js";
import { Loading } from "../ui/loading.js";
import { countWaiting, useShownIds } from "./arrivals.js";
import { Beginning } from "./beginning.js";
import { conceal } from "./kept.js";
import { layOut } from "./layout.js";
import { MessageRow, toolbar } from "./message.js";
import { PendingRow } from "./pending.js";
import { onLongPress } from "./press.js";
import { showDates } from "./ways.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { Ephemeral } from "../../store/apps.js" */
/** @import { Message } from "../../store/messages.js" */
/** @import { Entry } from "../../store/outbox.js" */
/** @import { Item } from "./layout.js" */
/** @import { Reader } from "./reader.js" */

/** From this number on, the line "New" counts its messages. */
const COUNTED_MIN = 10;
/** The next conversation is painted first. */
const TRIM_AFTER_MS = 100;

const unreadHints = lazy(() => import("./unread-hints.js"));
const keys = lazy(() => import("./keys.js"));
const systemMessages = lazy(() => import("./system-messages.js"));
const ephemeralRows = lazy(() => import("./ephemeral.js"));

/** @param {{ message: Ephemeral }} props */
function EphemeralRow(props) {
  const code = ephemeralRows();
  return code && h(code.EphemeralRow, props);
}

/** @param {Element} target @param {Reader} reader */
async function press(target, reader) {
  const message = peekMessage(target.closest("article")?.dataset.id ?? "");
  const { openActions, showReactors } = await import("./commands.js");
  if (message && target.closest("[data-testid=reaction]")) showReactors(message);
  else if (message) openActions(null, message, reader);
}

/** @param {Reader} reader */
function newLine({ marker }) {
  const { count, words } = marker.countFrom(marker.newFrom.value);
  return h(
    "div",
    { key: "new", class: "rule new", "data-testid": "unread-line" },
    count < COUNTED_MIN ? t("New|unread messages") : words,
  );
}

/** A feed may hold no button between its articles. Keyboards and screen readers jump from the conversation's menu. */
const Day = memo((/** @type {{ at: number, name: string, reader: Reader }} */ { at, name, reader }) => {
  const words = [name, [0, 1].includes(daysAgo(at)) && h("span", null, showWeekday(at))];
  const onClick = (/** @type {any} */ event) => showDates(event.currentTarget, reader, at);
  const props = reader.place.thread ? null : { title: t("Jump to date"), "data-testid": "day", onClick };
  return h("div", { class: "rule day" }, h("div", props, words, props && icon("down", "s")));
});

/** @param {Message} message @param {boolean} isInThread @returns {Item & { entry?: Entry, ephemeral?: Ephemeral, row?: Child }} */
const itemOf = (message, isInThread) => ({
  id: message.id,
  at: Date.parse(message.posted_at),
  author: `${message.user} ${aliasOf(message)}${message.via ?? ""}`,
  standsAlone: Boolean(message.call || message.alert || message.via || message.stream) ||
    (Boolean(message.thread) && !isInThread),
});

/** The alert whose thread this list shows. @param {Reader} reader */
const alertOf = ({ place: { thread } }) => thread ? messageOf(thread)?.alert : null;

/** A reply has no thread to open if retention has removed the first message. It then stands in the channel. @param {Reader} reader */
function idsOf({ timeline, target }) {
  const { ids, isAtStart, isAtEnd } = timeline.window.value;
  if (!target || timeline.thread || ids.includes(target) || !peekMessage(target)?.thread) return ids;
  return (isAtStart || ids[0] < target) && (isAtEnd || target < ids[ids.length - 1]) ? [...ids, target].sort() : ids;
}

/**
 * @param {Reader} reader @param {Message[]} messages @param {Ephemeral[]} ephemerals @param {Entry[]} entries
 * @param {Message | null | undefined} first of the thread
 * @param {{ reachesStart: boolean, reachesEnd: boolean }} shown
 */
function rows(reader, messages, ephemerals, entries, first, shown) {
  const items = messages.map((message) => itemOf(message, Boolean(reader.timeline.thread)));
  for (const ephemeral of ephemerals) {
    const id = `${ephemeral.id}-ephemeral`;
    const item = { id, at: Date.parse(ephemeral.posted_at), author: id, ephemeral };
    items.splice(items.findLastIndex((other) => other.id < id) + 1, 0, item);
  }
  const alert = alertOf(reader);
  if (alert) alertViews()?.addTimeline(items, alert.id, shown);
  const { channel, thread } = reader.place;
  if (!thread && !isDirect(channel) && reader.isPainted.value) {
    systemMessages()?.addSystemMessages(items, channel, shown);
  }
  items.push(...entries.map((entry) => ({ id: entry.id, at: entry.at, author: `${entry.user} `, entry })));
  const lastOwn = messages.findLast(({ user }) => user === me())?.id;
  const editing = reader.editing.value;
  const laid = layOut(items, reader.marker.firstNew(), first ? Date.parse(first.posted_at) : undefined);
  return laid.flatMap(({ item: { id, at, entry, ephemeral, row }, startsDay, isFirstNew, isContinued }) => [
    ...startsDay ? [h(Day, { key: `day-${id}`, at, name: showDay(at), reader })] : [],
    ...isFirstNew ? [newLine(reader)] : [],
    row
      ? row
      : ephemeral
      ? h(EphemeralRow, { key: id, message: ephemeral })
      : entry
      ? h(PendingRow, { key: id, entry, isContinued })
      : h(MessageRow, { key: id, id, reader, isContinued, isLastOwn: id === lastOwn, isEdited: id === editing }),
  ]);
}

/** The first message of a thread, and the rule below it. @param {Reader} reader @param {Message} first @param {number} count */
const threadStart = (reader, { id, posted_at, alert }, count) => [
  daysAgo(posted_at) !== 0 && h(Day, { at: Date.parse(posted_at), name: showDay(posted_at), reader }),
  h(MessageRow, { id, reader, isContinued: false, isLastOwn: false, isEdited: id === reader.editing.value }),
  h(
    "div",
    { class: "rule" },
    !alert && (count ? plural(count, "{count} reply", "{count} replies") : t("No replies yet")),
  ),
];

/** @param {{ reader: Reader }} props */
function Rows({ reader }) {
  const { timeline, place: { channel, thread } } = reader;
  const { messages, isPlaced, reachesStart, reachesEnd } = reader.choose(useShownIds(reader, idsOf(reader)));
  const first = thread && reachesStart ? messageOf(thread) : null;
  const entries = pendingIn(timeline);
  const own = ephemeralsIn(reader.place);
  const ephemerals = own.filter(({ id }) =>
    (reachesStart || id > messages[0]?.id) && (reachesEnd || id < (messages.at(-1)?.id ?? ""))
  );
  // The response to a click on an old message is off the screen, so the button "1 new" counts it.
  const before = useRef(own.length);
  useEffect(() => {
    timeline.arrivals.value += Math.max(0, own.length - before.current);
    before.current = own.length;
  }, [own.length]);
  useLayoutEffect(() => reader.drawn());
  return h(
    "div",
    null,
    timeline.window.value.status === "loading" && h(Loading, null),
    reachesStart && !thread && h(Beginning, { channel, firstAt: peekMessage(timeline.window.value.ids[0])?.posted_at }),
    h(
      "div",
      {
        role: "feed",
        "aria-label": thread
          ? t("Messages in the thread")
          : isDirect(channel)
          ? t("Messages with {names}", { names: labelOf(channel) })
          : t("Messages in {conversation}", { conversation: labelOf(channel) }),
        "data-testid": alertOf(reader) && "alert-timeline",
        "aria-busy": !isPlaced,
        onKeyDown: (/** @type {KeyboardEvent} */ event) => keys()?.onListKey(event, reader),
      },
      first && threadStart(reader, first, countReplies(first)),
      rows(reader, messages, ephemerals, reachesEnd || !isPlaced ? entries : [], first, { reachesStart, reachesEnd }),
    ),
  );
}

/** @param {{ reader: Reader }} props */
function Jump({ reader }) {
  const leftAt = reader.leftAt.value;
  const missed = leftAt === null ? countWaiting(reader) : reader.timeline.arrivals.value - leftAt;
  const props = {
    type: "button",
    "data-testid": "jump-newest",
    hidden: leftAt === null && !missed,
    onClick: () => reader.toEnd(),
  };
  const button = h("button", { ...props, class: missed ? "button s primary" : "button s" }, [
    icon("down"),
    missed ? plural(missed, "{count} new", "{count} new|messages", { count: missed }) : t("Jump to latest"),
  ]);
  const code = leftAt !== null && reader.marker.items.length > 0 && unreadHints();
  return h("div", { class: "over-end" }, code && h(code.NextMention, { reader }), button);
}

/** @param {{ reader: Reader }} props */
function UnreadAbove({ reader }) {
  const { marker } = reader;
  useEffect(() => reader.hearOfPosition(), [marker.position, marker.unfollowedPosition, marker.items.length]);
  const code = marker.hasUnreadAbove.value && unreadHints();
  return code && h(code.UnreadAbove, { reader });
}

/** @param {{ reader: Reader }} props */
export function InThreads({ reader }) {
  const code = !reader.place.thread && !route.value.query.has("thread") && reader.marker.items.length > 0 &&
    unreadHints();
  return code && h(code.InThreads, { reader });
}

/** Tells the style of the toolbars whether a key or the pointer came last. @param {Event} event */
const noteInput = ({ type, currentTarget }) =>
  /** @type {Element} */ (currentTarget).toggleAttribute("data-keys", type === "keyup");

/** A new `trims` draws the rows of a kept list once more. */
const SleepingRows = memo((/** @type {{ reader: Reader, trims: number }} */ { reader }) => Rows({ reader }));

/**
 * Hides a list that is kept. A moment later, it keeps only its last screen of rows, because the browser would paint
 * all rows at a return. Gives the number of these trims.
 * @param {{ current: HTMLElement | null }} scroller @param {boolean} isShown
 */
function useKeeping({ current: list }, isShown) {
  const [trims, setTrims] = useState(0);
  useLayoutEffect(() => list && !isShown && conceal(list), [isShown, trims]);

  useEffect(() => {
    if (isShown) return;
    const timer = setTimeout(() => setTrims(trims + 1), TRIM_AFTER_MS);
    return () => clearTimeout(timer);
  }, [isShown]);
  return trims;
}

/** @param {HTMLElement} list @param {Reader} reader */
function listenTo(list, reader) {
  if (isTouch()) import("./swipe.js").then(({ listenToSwipes }) => listenToSwipes(list, reader), () => {});
  onLongPress(list, (target) => press(target, reader));
  return reader.attach(list);
}

/** A reader belongs to one list for its whole life. A list that is not shown is kept: see `kept.js`. */
export const List = memo((/** @type {{ reader: Reader, isShown: boolean }} */ { reader, isShown }) => {
  const scroller = useRef(/** @type {HTMLElement | null} */ (null));
  const trims = useKeeping(scroller, isShown);
  const wasShown = useRef(false);
  wasShown.current ||= isShown;
  useLayoutEffect(() => scroller.current && listenTo(scroller.current, reader), [wasShown.current]);
  useLayoutEffect(() => isShown && scroller.current && reader.open(scroller.current), [isShown]);
  useEffect(() => reader.isPainted.subscribe(() => [keys(), toolbar()]), []);
  useEffect(() => route.subscribe(() => route.peek().how === "again" && reader.toTarget()), []);
  if (!wasShown.current) return null;

  const props = {
    class: isShown ? "scroll feed" : "scroll feed kept",
    "data-testid": isShown ? "messages" : null,
    inert: !isShown,
    ref: scroller,
    onKeyUp: noteInput,
    onPointerMove: noteInput,
  };
  return h(
    Fragment,
    null,
    isShown && h(UnreadAbove, { reader }),
    h("div", props, h(Sleep, { isAsleep: !isShown }, h(SleepingRows, { reader, trims }))),
    isShown && h(Jump, { reader }),
  );
});
