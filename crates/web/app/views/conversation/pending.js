// A message of the outbox: it uploads its files, is being sent, waits, or has failed.

import { h, memo } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { showClock } from "../../lib/time.js";
import { channel as channelOf, labelOf } from "../../store/channels.js";
import { connection } from "../../store/connection.js";
import { appendToDraft, draft, setDraft } from "../../store/drafts.js";
import { message as messageOf, movedTo } from "../../store/messages.js";
import { discard, isHeldUp, isSafe, stopTrying, tryAgain } from "../../store/outbox.js";
import { nameOf, people } from "../../store/people.js";
import { channelPath, go } from "../../store/router.js";
import { namesOf } from "../../store/unsent-file.js";
import { editable, typed } from "../../text/escape.js";
import { withUsernames } from "../../text/typed-names.js";
import { focusComposer, insertText } from "../composer/composer.js";
import { PendingFiles } from "../files/tray.js";
import { MessageAvatar, MessageHead } from "../people/author.js";
import { spokenText, Text } from "../text/text.js";
import { confirmed } from "../ui/dialog.js";
import { copyText } from "./actions.js";
/** @import { Entry } from "../../store/outbox.js" */

/** @param {Entry} entry */
const hasOwnText = ({ text, attached = [] }) => typed(text) !== namesOf(attached);

/** @param {Entry} entry */
const optionsOf = ({ fields }) => /** @type {{ options: string[] } | undefined} */ (fields?.poll)?.options ?? [];

/** /poll reads a question and its options in this form. @param {Entry} entry */
const wholeText = (entry) => [editable(entry.text), ...optionsOf(entry)].join("\n");

/** Moves the text and the files back into the draft. @param {Entry} entry */
function edit(entry) {
  const { channel, thread, text, attached = [] } = entry;
  const place = { channel, thread: thread ?? undefined };
  setDraft(place, { files: [...draft(place).files, ...attached] });
  if (hasOwnText(entry)) insertText(place, editable(text));
  else focusComposer(place);
  discard(entry);
}

/** @param {Entry} entry */
async function askToDiscard(entry) {
  const text = t("It will not be sent, and its text is lost.");
  if (await confirmed({ title: t("Discard this message?"), text, action: t("Discard"), danger: true })) discard(entry);
}

/** @param {Entry} entry */
function whyWaiting({ state, reason = "" }) {
  if (state === "waiting") return reason;
  if (connection.value.isDown) return t("Waiting for the connection");
  return state === "uploading" ? t("Goes out when its files are uploaded") : t("Goes out after your earlier message");
}

/** Before its first request, a message can return to the draft. A draft cannot hold `fields`. @param {Entry} entry */
function wayOut(entry) {
  const link = (/** @type {string} */ label, /** @type {(entry: Entry) => void} */ run) =>
    h("button", { type: "button", class: "link", onClick: () => run(entry) }, label);
  if (entry.state === "waiting") return entry.canStop && link(t("Stop trying"), stopTrying);
  return entry.fields ? link(t("Discard"), askToDiscard) : link(t("Cancel"), edit);
}

/** @param {Entry} entry */
function waiting(entry) {
  const reason = whyWaiting(entry);
  const words = isSafe(entry)
    ? t("{reason}. It is safe on this device.|unsent message", { reason })
    : t("{reason}. Keep this tab open.|unsent message", { reason });
  return h("p", { class: "status" }, icon("clock"), h("span", { class: "grow" }, words, " ", wayOut(entry)));
}

/** The thread's new channel has other readers, so the text goes into its draft, and is not sent. @param {Entry} entry */
function followButton(entry) {
  const { thread, text, attached = [], fields } = entry;
  const first = thread && !attached.length && !fields && !messageOf(thread) && movedTo(thread);
  if (!first || first.channel === entry.channel) return null;

  const onClick = () => {
    appendToDraft({ channel: first.channel, thread: first.id }, editable(text));
    discard(entry);
    go(channelPath(first.channel, first.id, first.id));
  };
  const label = t("Continue in {channel}", { channel: labelOf(first.channel) });
  return h("button", { type: "button", class: "button s", onClick }, icon("thread"), label);
}

/** "Edit" moves the text into the composer, so it needs one that takes text. @param {Entry} entry @param {boolean} canEdit */
const failed = (entry, canEdit) => [
  h("p", { class: "status", role: "alert" }, icon("warning"), h("span", { class: "grow" }, entry.reason)),
  h("div", { class: "row" }, [
    followButton(entry) ??
      h("button", { type: "button", class: "button s", onClick: () => tryAgain(entry) }, icon("retry"), t("Try again")),
    canEdit && h("button", { type: "button", class: "button s", onClick: () => edit(entry) }, t("Edit")),
    h("button", { type: "button", class: "button s", onClick: () => copyText(wholeText(entry)) }, t("Copy text")),
    h("button", { type: "button", class: "button s", onClick: () => askToDiscard(entry) }, t("Discard")),
  ]),
];

/**
 * The people that the web app knows give a preview of the mentions. A name in doubt must not look like a mention.
 * @param {Entry} entry @param {boolean} isSending
 */
function content({ text, hasNames, state }, isSending) {
  const preview = hasNames ? withUsernames(text, people.values()) : null;
  if (preview && (state === "failed" || preview.ambiguous.length)) {
    return h("div", { class: "text plain", "data-testid": "text", dir: "auto" }, typed(text));
  }
  const after = isSending && h("span", { class: "receipt late" }, t("Sending|state"));
  return h(Text, { text: preview?.text ?? text, after });
}

/** The options of a poll. Nobody can vote until it is posted. @param {Entry} entry */
const pollOptions = (entry) =>
  optionsOf(entry).map((option) => h("div", { class: "text plain", dir: "auto" }, `○ ${option}`));

/** `isAway`: the row stands outside of its conversation. @typedef {{ entry: Entry, isContinued: boolean, isAway?: boolean }} Props */

export const PendingRow = memo((/** @type {Props} */ { entry, isContinued, isAway }) => {
  const { user, text, at, attached = [] } = entry;
  const state = isHeldUp(entry) ? "waiting" : entry.state;
  const message = { user, posted_at: new Date(at).toISOString() };
  const hasHead = !isContinued || state === "failed";
  const note = state === "failed" ? t("failed|message") : t("not sent yet");
  return h(
    "article",
    {
      class: `message ${state === "failed" ? "failed" : `pending ${state}`}${hasHead ? "" : " continued"}`,
      tabindex: -1,
      "aria-label": `${nameOf(user)}, ${showClock(at)}, ${spokenText(text.slice(0, 200))}, ${note}`,
      "data-testid": "message",
      "data-state": state,
      "data-starred": false,
    },
    hasHead && h(MessageAvatar, { message }),
    h(
      "div",
      { class: "body" },
      hasHead && h(MessageHead, { message }),
      hasOwnText(entry) && content(entry, state === "sending"),
      pollOptions(entry),
      attached.length > 0 && h(PendingFiles, { files: attached }),
      (state === "waiting" || state === "uploading") && waiting(entry),
      state === "failed" && failed(entry, !isAway && !entry.fields && !channelOf(entry.channel).archived),
    ),
  );
});
