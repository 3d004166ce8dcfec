// Unsent texts: the scheduled messages that failed, the unsaved edits, and the drafts.

import { explain } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, rich, t } from "../../lib/language.js";
import { showSince } from "../../lib/time.js";
import { labelOf } from "../../store/channels.js";
import { allDrafts, setDraft } from "../../store/drafts.js";
import { keepEdit, unsavedEdits } from "../../store/edits.js";
import { scheduled } from "../../store/later.js";
import { channelPath } from "../../store/router.js";
import { editable, escape } from "../../text/escape.js";
import { voiceSeconds } from "../files/describe.js";
import { actionButton } from "../inbox/card.js";
import { showWhen } from "../times/when.js";
import { confirmed, mayDiscard } from "../ui/dialog.js";
import { copy } from "../ui/form.js";
import { Empty } from "../ui/screen.js";
import { askToDelete, reschedule } from "./changes.js";
import { destination, Entries, Entry, pictureOf, textButton, tile } from "./entry.js";
/** @import { Place } from "../../store/drafts.js" */
/** @import { Scheduled } from "../../api/types.js" */

const failed = () => scheduled.value.filter(({ failure }) => failure);

export const countDrafts = () => failed().length + unsavedEdits().length + allDrafts().length;

/** @param {Scheduled} one */
function failedRow({ id, at, text, channel, thread, failure }) {
  const about = [channel ? destination({ channel, thread }) : t("Reminder"), ` · ${showWhen(at)}`];
  const note = h(
    "span",
    { class: "error-note" },
    icon("warning"),
    t("Not sent: {reason}", { reason: explain(failure ?? {}) ?? "" }),
  );
  const retry = (/** @type {Element} */ button) => reschedule(button, id, channel ? "send" : "remind");
  return h(
    Entry,
    { key: id, picture: channel ? pictureOf({ channel, thread }) : tile("clock"), about, text, note },
    actionButton({ label: t("Try again later"), icon: "clock", key: "", run: retry }),
    textButton(t("Copy text"), () => copy(editable(text))),
    textButton(t("Delete"), () => askToDelete(id)),
  );
}

/** @param {Place} place */
async function discard(place) {
  const question = {
    title: t("Delete this draft?"),
    text: t("It goes on all your devices.|the draft is deleted"),
    action: t("Delete"),
    danger: true,
  };
  if (await confirmed(question)) setDraft(place, { text: "", files: [] });
}

/** @param {string} id */
async function discardEdit(id) {
  if (await mayDiscard()) keepEdit(id, undefined);
}

/** @param {ReturnType<typeof unsavedEdits>[number]} edit */
function editRow({ id, channel, text, savedAt }) {
  const conversation = h("bdi", null, labelOf(channel));
  const about = [
    h("b", null, rich("Unsaved edit in {conversation}", { conversation })),
    savedAt && ` · ${showSince(savedAt)}`,
  ];
  return h(
    Entry,
    { key: `edit-${id}`, picture: tile("edit"), about, text: escape(text.trim()) },
    actionButton({ label: t("Discard"), icon: "delete", key: "", run: () => discardEdit(id) }),
    h("a", { class: "button s", href: channelPath(channel, id) }, t("Continue")),
  );
}

/** @param {{ name: string }[]} files */
const filesInWords = (files) =>
  files.length === 1 && voiceSeconds(files[0])
    ? t("Voice message")
    : plural(files.length, "{count} file", "{count} files");

/** @param {ReturnType<typeof allDrafts>[number]} draft */
function draftRow({ channel, thread, text, files, savedAt }) {
  const place = { channel, thread };
  const about = [h("b", null, destination(place)), savedAt > 0 && ` · ${showSince(savedAt)}`];
  return h(
    Entry,
    {
      key: `${channel} ${thread}`,
      picture: pictureOf(place),
      about,
      text: escape(text.trim()) || filesInWords(files),
    },
    actionButton({ label: t("Delete the draft"), icon: "delete", key: "", run: () => discard(place) }),
    h("a", { class: "button s", href: channelPath(channel, null, thread) }, t("Continue")),
  );
}

export function Drafts() {
  const rows = [...failed().map(failedRow), ...unsavedEdits().map(editRow), ...allDrafts().map(draftRow)];
  const text = t("What you have begun to write and not sent waits here.");
  return rows.length ? h(Entries, { rows }) : h(Empty, { icon: "edit", title: t("No drafts"), text });
}
