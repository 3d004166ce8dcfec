// The screen of a conversation: its pane, and the pane of an open thread beside it.

import { Fragment, h, Scope } from "../../lib/dom.js";
import { useEffect, useMemo } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { lazy } from "../../lib/lazy.js";
import { effect, signal } from "../../lib/signal.js";
import { canEdit } from "../../store/actions.js";
import { callHere, isStageOpen } from "../../store/calls.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { connection } from "../../store/connection.js";
import { allDrafts, appendToDraft, draft, setDraft } from "../../store/drafts.js";
import { onEvent } from "../../store/events.js";
import { summary } from "../../store/inbox.js";
import { isJoinedKnown } from "../../store/joined.js";
import { heldMessage, isInChannel, message as messageOf, movedTo } from "../../store/messages.js";
import { pendingIn } from "../../store/outbox.js";
import { channelPath, replace } from "../../store/router.js";
import { prepareTimeline } from "../../store/timelines.js";
import { alertViews } from "../alerts/entrance.js";
import { callViews } from "../call/entrance.js";
import { Bookmarks } from "../channels/bookmark-entrance.js";
import { whyClosed } from "../channels/rights.js";
import { Composer } from "../composer/composer.js";
import { dropZone } from "../files/drafts.js";
import { Loading } from "../ui/loading.js";
import { Missing } from "../ui/missing.js";
import { edit, openThread } from "./actions.js";
import { useEscape } from "./escape.js";
import { GuestLine } from "./guests.js";
import { Header } from "./header.js";
import { useReaders } from "./kept.js";
import { InThreads, List } from "./list.js";
import { AddOffer, JoinOffer } from "./offers.js";
import { Reader } from "./reader.js";
import { redirectTyping } from "./typing.js";
/** @import { Route } from "../../store/router.js" */

const ID = /^\d{10}\.\d{6}$/;
/** The events after which a missing conversation may exist for the user. */
const ARRIVALS = ["channel_created", "conversation_opened", "member_added", "message_posted"];

const following = lazy(() => import("./follow.js"));

/** @param {Reader} reader */
function editLast(reader) {
  // A correction of a message that still waits must not go into the one before it.
  if (pendingIn(reader.timeline).length) return;

  const ids = [reader.place.thread ?? "", ...reader.timeline.window.peek().ids];
  const last = ids.map(heldMessage).findLast((message) => message && canEdit(message));
  if (last) edit(last, reader);
}

/** The offers and the composer. @param {Reader} reader */
function belowList(reader) {
  const { place } = reader;
  return [
    h(AddOffer, { place }),
    !place.thread && h(JoinOffer, { place }),
    h(Composer, {
      ...place,
      notes: [h(InThreads, { reader }), h(GuestLine, { channel: place.channel })],
      onSent: () => reader.toEnd(),
      onUp: () => editLast(reader),
      onShow: (id) => reader.toMessage(id),
    }),
  ];
}

/** @param {Reader} reader */
const dropsOf = ({ place }) => (whyClosed(place.channel) ? {} : dropZone(place));

/** A closed list forgets that it was missing, so this remembers it until an event of the conversation comes. @param {Reader} reader */
function useIsMissing({ timeline }) {
  const state = useMemo(() => signal(false), [timeline]);
  const isMissing = state.value;
  useEffect(() => effect(() => timeline.window.value.status === "missing" && (state.value = true)), [state]);
  useEffect(() =>
    isMissing && onEvent(({ type, channel, message }) => {
      if (ARRIVALS.includes(type) && (channel?.name ?? message?.channel) === timeline.channel) state.value = false;
    }), [state, isMissing]);
  return isMissing;
}

/**
 * Brings the text that the user has typed at a former place of a moved thread. Its files were uploaded there, and stay.
 * @param {string} channel @param {string} thread
 */
function useFormerDraft(channel, thread) {
  const former = messageOf(thread)?.moved_from &&
    allDrafts().find((one) => one.text && one.thread && !messageOf(one.thread) && movedTo(one.thread)?.id === thread);
  useEffect(() => {
    if (!former) return;
    setDraft({ channel: former.channel, thread: former.thread }, { text: "" });
    appendToDraft({ channel, thread }, former.text);
  }, [former && former.thread]);
}

/** @param {{ channel: string, thread: string }} place */
function MissingThread(place) {
  const { text } = draft(place);
  return h(
    "div",
    { class: "no-thread", "data-testid": "no-thread" },
    h("p", { class: "muted" }, t("This thread was deleted, or has moved to a channel that you cannot read.")),
    text && [h("h3", null, t("Your unsent reply")), h("p", { class: "former-draft", dir: "auto" }, text)],
  );
}

/** @param {{ channel: string, thread: string, reply: string | null }} props */
function Thread({ channel: key, thread, reply }) {
  const reader = useMemo(() => new Reader(key, thread, reply), [reply]);
  const first = messageOf(thread);
  const isMissing = useIsMissing(reader) || first === null || (first && first.channel !== key);
  const follow = summary.value && first && !isMissing && following();
  useFormerDraft(key, thread);
  const close = {
    type: "button",
    title: t("Close (Esc)"),
    "aria-label": t("Close the thread"),
    onClick: () => openThread(null),
  };
  return h(
    "aside",
    { class: "pane thread", "aria-label": t("Thread"), "data-testid": "thread", ...dropsOf(reader) },
    h("header", { class: "bar" }, [
      h("button", { ...close, class: "tool back phone-only" }, icon("back")),
      h(
        "div",
        { class: "names" },
        h("h2", null, first?.alert ? t("Alert") : t("Thread")),
        h(
          "p",
          { class: "topic cut" },
          isDirect(key)
            ? t("with {names}", { names: labelOf(key) })
            : t("in {conversation}", { conversation: labelOf(key) }),
        ),
      ),
      follow && h(follow.Follow, { thread }),
      first?.alert && alertViews()?.timelineTool(thread),
      h("button", { ...close, class: "tool wide-only" }, icon("close")),
    ]),
    isMissing
      ? h(MissingThread, { channel: key, thread })
      : [h(List, { key: reply ?? "", reader, isShown: true }), belowList(reader)],
  );
}

/**
 * Where a link belongs: a reply opens in its thread, and a message in its own conversation.
 * @param {string} key @param {string | null} target
 * @returns {string | null | undefined} the right address, null if the present one is right, undefined until that is known
 */
function rightAddress(key, target) {
  if (!target) return null;
  const wanted = messageOf(target);
  if (!wanted) return undefined;
  const first = isInChannel(wanted) ? null : messageOf(wanted.thread ?? "");
  if (first === undefined) return undefined;
  if (first) return `${channelPath(wanted.channel, first.id, first.id)}&reply=${target}`;
  return wanted.channel === key ? null : channelPath(wanted.channel, target) + location.search;
}

/**
 * The new address of a thread or a message that has moved to another channel.
 * @param {string | null} target @param {string | null} thread
 */
function movedAddress(target, thread) {
  const first = movedTo(thread);
  const message = movedTo(target);
  if (first) return channelPath(first.channel, first.id, first.id);
  return message ? channelPath(message.channel, message.id) : null;
}

/**
 * A switch keeps the pane with its elements. Each `Scope` takes care that no state passes to the next conversation.
 * @param {{ reader: Reader, readers: Reader[], isReady: boolean }} props `isReady`: whether the list can open
 */
function Pane({ reader, readers, isReady }) {
  const key = reader.place.channel;
  return h(
    "main",
    { class: "pane conversation", "aria-label": labelOf(key), "data-testid": "conversation", ...dropsOf(reader) },
    h(Scope, { of: key }, h(Header, { reader }), h(Bookmarks, { channel: key })),
    readers.map((one) => (isReady || one !== reader) && h(List, { key: one, reader: one, isShown: one === reader })),
    !isReady && h("div", { class: "scroll" }, h(Loading, null)),
    h(Scope, { of: key }, belowList(reader)),
  );
}

/** The two lists open at the messages `target` and `reply`. @param {{ route: Route }} props */
export function Conversation({ route: { parts: [key, wanted], query } }) {
  const [thread, reply] = ["thread", "reply"].map((name) => query.get(name)?.match(ID)?.[0] ?? null);
  const target = wanted ?? null;
  const moved = movedAddress(target, thread);
  const isLost = !moved && target !== null && (!ID.test(target) || messageOf(target) === null);
  const address = moved ?? (isLost ? null : rightAddress(key, target));
  const { reader, readers } = useReaders(key, target, !reply);
  const isMissing = useIsMissing(reader);
  useEffect(() => void (address && replace(address)), [address]);
  // A first visit reads the messages while the read position is still on its way.
  const isEarly = !isJoinedKnown.value && !target && connection.value.state === "live";
  useEffect(() => isEarly && prepareTimeline(reader.timeline), [isEarly]);
  useEscape(reader, thread);
  useEffect(redirectTyping, [key]);
  if (isLost || isMissing) return h(Missing, null);
  const views = isStageOpen.value && callHere.value === key && callViews();
  return h(
    Fragment,
    null,
    views
      ? h(views.Stage, { key, channel: key })
      : h(Pane, { reader, readers, isReady: isJoinedKnown.value && address === null }),
    thread && h(Thread, { key: `${key} ${thread}`, channel: key, thread, reply }),
  );
}
