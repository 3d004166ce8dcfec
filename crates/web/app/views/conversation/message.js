// One stored message in a list.

import { isTouch } from "../../lib/device.js";
import { h, memo } from "../../lib/dom.js";
import { useEffect, useErrorBoundary, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, rich, t } from "../../lib/language.js";
import { lazy } from "../../lib/lazy.js";
import { showClock, showWhole } from "../../lib/time.js";
import { statusesIn } from "../../store/agents.js";
import { countNodes, hasReplicasSince } from "../../store/connection.js";
import { hasUnsavedEdit } from "../../store/edits.js";
import { isSaved, reminderOf } from "../../store/later.js";
import { mentionsMe } from "../../store/mentions.js";
import { countReplies, message as messageOf } from "../../store/messages.js";
import { channelPath } from "../../store/router.js";
import { isOwnWriting, me } from "../../store/session.js";
import { isGrowing } from "../../store/streams.js";
import { agentViews } from "../agents/entrance.js";
import { alertViews } from "../alerts/entrance.js";
import { callViews } from "../call/entrance.js";
import { Cards, Embeds, gistLine, gistOf, hasCards, shownText } from "../cards/content.js";
import { focusComposer } from "../composer/composer.js";
import { Editor } from "../composer/editor.js";
import { Attachments } from "../files/attachments.js";
import { authorOf, Clock, MessageAvatar, MessageHead, viaOf } from "../people/author.js";
import { pollViews } from "../polls/entrance.js";
import { spokenText, Text } from "../text/text.js";
import { marksOf } from "./spoken.js";
import { starMark } from "./stars.js";
import { Under } from "./under.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { Message } from "../../store/messages.js" */
/** @import { Reader } from "./reader.js" */

const JUST_STORED_MS = 4_000;
const LABEL_MAX = 200;

const times = lazy(() => import("../times/when.js"));
/** A list loads it ahead, so that the first toolbar shows at once. */
export const toolbar = lazy(() => import("./toolbar.js"), "views/conversation/toolbar.css");

/** @typedef {{ copies: number, storedAt?: number }} Stored */

/** One copy is a warning only if the cluster should have more, and has not made them since. @param {Stored} stored */
const lacksCopy = ({ copies, storedAt = 0 }) => copies === 1 && countNodes() > 1 && !hasReplicasSince(storedAt);

/** @param {Stored} stored */
export const storedOn = (stored) =>
  stored.copies > 1
    ? plural(stored.copies, "Stored on {count} copy", "Stored on {count} copies")
    : lacksCopy(stored)
    ? t("Stored on only 1 copy")
    : t("Stored");

/** The number of copies shows for a moment. After that only the user's last message has a receipt. */
function Receipt(/** @type {{ copies: number, storedAt: number, isLast: boolean }} */ { copies, storedAt, isLast }) {
  const [, redraw] = useState(0);
  const left = storedAt + JUST_STORED_MS - Date.now();
  useEffect(() => {
    if (left <= 0) return;
    const timer = setTimeout(() => redraw(Date.now()), left + 1);
    return () => clearTimeout(timer);
  });
  if (left <= 0 && !isLast) return null;
  const stored = { copies, storedAt };
  const props = {
    class: lacksCopy(stored) ? "receipt warn" : "receipt",
    title: storedOn(stored),
    "data-testid": "receipt",
  };
  return h(
    "span",
    props,
    icon(lacksCopy(stored) ? "warning" : "copies"),
    left > 0 || lacksCopy(stored) ? storedOn(stored) : t("Stored"),
  );
}

/** A reply that the channel shows, too, leads to its thread. @param {{ message: Message }} props */
function Origin({ message }) {
  const first = messageOf(message.thread ?? "");
  if (first === null) return h("p", { class: "origin cut" }, t("Replied to a thread that no longer exists"));
  const excerpt = first ? gistLine(first) : "";
  const b = (/** @type {import("../../lib/dom.js").Child[]} */ text) => h("b", null, text);
  return h(
    "a",
    { class: "origin cut", href: `${channelPath(message.channel, null, message.thread)}&reply=${message.id}` },
    first?.deleted_at
      ? rich("Replied to a thread: <b>a deleted message</b>", { b })
      : rich("Replied to a thread: <b>{excerpt}</b>", { b, excerpt }),
  );
}

/** "Ann, 2:05 PM, text, 2 reactions", without markup. @param {Message} message */
function labelOf(message) {
  const reactions = message.reactions.reduce((sum, { count }) => sum + count, 0);
  return [
    authorOf(message),
    viaOf(message) && t("via Assistant {name}", { name: viaOf(message) }),
    showClock(message.posted_at),
    message.alert && alertViews()?.state(message.alert),
    message.deleted_at
      ? t("deleted|message")
      : isGrowing(message)
      ? t("still writing")
      : spokenText(gistOf(message).slice(0, 10 * LABEL_MAX)).slice(0, LABEL_MAX),
    ...marksOf(message),
    reactions && plural(reactions, "{count} reaction", "{count} reactions"),
    countReplies(message) && plural(countReplies(message), "{count} reply", "{count} replies"),
  ].filter(Boolean).join(", ");
}

/** The note on the first message of a moved thread. @param {Message} message */
export const movedNote = ({ moved_from: movedFrom, thread }) =>
  movedFrom && !thread &&
  h("span", { class: "edited", title: t("It was posted in another channel."), "data-testid": "moved" }, t("moved"));

/** "moved", "edited" and the receipt. @param {Message} message @param {boolean} isLast */
function notesOf(message, isLast) {
  const { edited_at: editedAt, copies, storedAt = 0 } = message;
  const moved = movedNote(message);
  const edited = editedAt &&
    h("span", { class: "edited", title: showWhole(editedAt), "data-testid": "edited" }, t("edited"));
  return (moved || edited || copies) ? [moved, edited, copies ? h(Receipt, { copies, storedAt, isLast }) : null] : null;
}

/** @param {Message} message @param {Child} editor @param {boolean} isLastOwn @param {boolean} isInThread */
function content(message, editor, isLastOwn, isInThread) {
  if (message.deleted_at) return h("p", { class: "gone" }, icon("delete", "s"), t("This message was deleted"));
  const views = message.call && !editor && callViews();
  if (views && message.call) return h(views.Card, { message, call: message.call });
  const alerts = message.alert && alertViews();
  if (alerts && message.alert) return h(alerts.Card, { alert: message.alert, isHead: isInThread });
  const text = shownText(message);
  const after = notesOf(message, isLastOwn);
  const agent = message.stream && message.stream.state !== "finished" && agentViews();
  const plain = isGrowing(message)
    ? h(Text, {
      text: text === "…" ? "\u200b" : text.trimEnd(),
      after: h("span", { class: "growing" }),
      isGrowing: true,
      author: message.user,
    })
    : text && h(Text, { text, after, author: message.user });
  const words = editor || (hasCards(message) ? h(Cards, { message, after }) : plain);
  const polls = message.poll && !editor && pollViews();
  return [
    polls && message.poll ? h(polls.Card, { message, poll: message.poll, question: words }) : words,
    message.forwarded && h(Embeds, { message }),
    message.files?.length ? h(Attachments, { files: message.files }) : null,
    !message.forwarded && h(Embeds, { message }),
    !words && after && h("div", { class: "notes" }, after),
    agent && h(agent.StreamLine, { message }),
  ];
}

/** @param {string} id */
function savedMark(id) {
  const at = reminderOf(id);
  const when = at && times()?.showWhen(at);
  return h(
    "p",
    { class: "saved-mark", "data-testid": "saved" },
    icon("later"),
    t("Saved|for later"),
    when && ` · ${when}`,
  );
}

/** @param {Message} message @param {Reader} reader */
function unsavedNote({ id }, reader) {
  const open = h(
    "button",
    { type: "button", class: "link", onClick: () => reader.editing.value = id },
    t("Continue|editing"),
  );
  return h("p", { class: "status" }, icon("edit"), h("span", null, t("Your edit is not saved."), " ", open));
}

/** @param {Message} message */
const deletingNote = ({ isDeleting }) =>
  h(
    "p",
    { class: "status deleting", role: "status" },
    icon("clock"),
    isDeleting ? t("Deleting… Others may still see this message.") : t("Removing a file… Others may still see it."),
  );

/** @typedef {{ id: string, reader: Reader, isContinued: boolean, isLastOwn: boolean, isEdited: boolean }} Props */

/** @param {Message} message @param {Props} props */
function body(message, { reader, isContinued, isLastOwn, isEdited }) {
  const isInThread = Boolean(reader.place.thread);
  const marks = [starMark(message), isSaved(message.id) && !message.deleted_at && savedMark(message.id)];
  const paged = message.alert && alertViews()?.paged(message.alert);
  const onClose = () => {
    reader.editing.value = null;
    focusComposer(reader.place);
  };
  const onResume = () => reader.editing.value = message.id;
  return h(
    "div",
    { class: "body" },
    !isContinued && h(MessageHead, { message }, h(Clock, { at: message.posted_at }), paged, marks),
    isContinued && marks,
    message.thread && !isInThread && h(Origin, { message }),
    content(message, isEdited && h(Editor, { message, onClose, onResume }), isLastOwn, isInThread),
    !isEdited && !message.deleted_at && hasUnsavedEdit(message.id) && unsavedNote(message, reader),
    (message.isDeleting || message.isRemovingFile) && !message.deleted_at && deletingNote(message),
    h(Under, { message, isInThread }),
    !isInThread && statusesIn(message.id).length > 0 && agentViews()?.statusLines(message.id),
  );
}

/** One odd message must not hide the others, and an admin must be able to delete it. @param {Message} message */
function plainParts(message) {
  const text = h("div", { class: "text plain", "data-testid": "text", dir: "auto" }, message.text);
  return { isForYou: false, label: message.user, body: h("div", { class: "body" }, h(MessageHead, { message }), text) };
}

/** @param {Message} message @param {Props} props */
function partsOf(message, props) {
  try {
    const isForYou = !isOwnWriting(message) && mentionsMe(message);
    return { isForYou, label: labelOf(message), body: body(message, props) };
  } catch (error) {
    reportError(error);
    return plainParts(message);
  }
}

/**
 * On a touch screen, screen readers need a button in each row.
 * @param {{ message: Message, reader: Reader, wasVisited: boolean }} props
 */
function LateToolbar(props) {
  const code = (props.wasVisited || (isTouch() && props.reader.isPainted.value)) && toolbar();
  return code && h(code.Toolbar, props);
}

export const MessageRow = memo((/** @type {Props} */ props) => {
  const { id, reader, isContinued, isEdited } = props;
  // Most rows never meet the pointer or the focus, so they do without a toolbar.
  const [wasVisited, setVisited] = useState(false);
  const message = messageOf(id);
  const [error, forgetError] = useErrorBoundary();
  useEffect(() => forgetError, [message, isEdited]);
  if (!message) return null;
  const { isForYou, label, body } = error ? plainParts(message) : partsOf(message, props);
  const classes = ["message", isContinued && "continued", isForYou && "for-you", id === reader.marked && "target"];
  const visit = wasVisited ? undefined : () => setVisited(true);
  return h(
    "article",
    {
      class: classes.filter(Boolean).join(" "),
      tabindex: -1,
      "aria-label": label,
      "data-testid": "message",
      "data-id": id,
      "data-unvisited": !wasVisited || null,
      "data-state": message.deleted_at ? "deleted" : "stored",
      "data-stream": message.stream?.state,
      "aria-busy": isGrowing(message) || null,
      "data-copies": message.copies,
      "data-starred": message.starred_by.includes(me()),
      onPointerEnter: visit,
      onFocusIn: visit,
    },
    isContinued ? wasVisited && h(Clock, { at: message.posted_at, class: "aside" }) : h(MessageAvatar, { message }),
    body,
    !message.deleted_at && !isEdited && h(LateToolbar, { message, reader, wasVisited }),
  );
});
