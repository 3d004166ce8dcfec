// The reminders that are not due yet, soonest first: those of messages, and those of `/remind`.

import { h } from "../../lib/dom.js";
import { rich, t } from "../../lib/language.js";
import { browserZone } from "../../lib/time.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { isLeaving, isWaitingMessage, later, remindOf, scheduled, unsave } from "../../store/later.js";
import { message } from "../../store/messages.js";
import { channelPath } from "../../store/router.js";
import { gistOf } from "../cards/content.js";
import { askForReminder } from "../composer/remind/dialog.js";
import { announceDone, doneAction, finishSaved, remindActions } from "../inbox/actions.js";
import { actionButton } from "../inbox/card.js";
import { authorOf, MessageAvatar, viaOf } from "../people/author.js";
import { showRepeat, showWhen } from "../times/when.js";
import { Empty } from "../ui/screen.js";
import { attempt } from "../ui/toast.js";
import { askToEnd, cancel, edit, reschedule } from "./changes.js";
import { destination, Entries, Entry, pictureOf, textButton, tile } from "./entry.js";
/** @import { Scheduled } from "../../api/types.js" */
/** @import { Action } from "../inbox/card.js" */

/** Only a reminder without a message has a text. @returns {({ id: string, at: string } | Scheduled)[]} */
export const allReminders = () =>
  [
    ...later.value?.reminders.flatMap(({ message: id, at }) => at && !isLeaving(id) ? { id, at } : []) ?? [],
    ...scheduled.value.filter((one) => !isWaitingMessage(one) && !one.failure),
  ].sort((a, b) => Date.parse(a.at) - Date.parse(b.at));

/** A row has the time in its first line, and takes no keys. @param {Action[]} actions */
const buttons = (actions) => actions.map((action) => actionButton({ ...action, key: "", words: undefined }));

/** @param {import("../../store/messages.js").Message} found */
function origin(found) {
  const channel = h("bdi", null, labelOf(found.channel));
  if (isDirect(found.channel)) return rich("With {names}", { names: channel });
  const sender = h("bdi", null, authorOf(found));
  return viaOf(found)
    ? rich("{sender} via Assistant in {channel}", { sender, channel })
    : rich("{sender} in {channel}", { sender, channel });
}

/** @param {{ id: string, at: string }} props */
function OfMessage({ id, at }) {
  const found = message(id);
  const time = h("b", null, showWhen(at));
  if (!found) {
    const gone = { picture: tile("clock"), about: time, text: t("You can no longer read this message.") };
    return found === null && h(Entry, gone, buttons([doneAction(() => announceDone(unsave(id)))]));
  }
  const group = { ids: [id], channel: found.channel };
  const about = [time, " · ", origin(found)];
  const text = found.deleted_at ? t("This message was deleted") : gistOf(found);
  return h(
    Entry,
    { picture: h(MessageAvatar, { message: found }), about, text, href: channelPath(found.channel, id) },
    buttons([...remindActions(group), doneAction(() => finishSaved(group))]),
  );
}

/** @param {Scheduled} reminder */
async function finishText({ id, text, at }) {
  if (await cancel(id)) announceDone(() => attempt(remindOf({ text, at: new Date(at) })));
}

/** "Done" would not say that it ends a series, or that others get no reminder. @param {{ reminder: Scheduled }} props */
function OfText({ reminder }) {
  const { id, at, text, channel, repeat } = reminder;
  const about = [h("b", null, showWhen(at)), channel && [" · ", destination({ channel })]];
  const zone = repeat && repeat.time_zone !== browserZone() && ` · ${repeat.time_zone}`;
  const note = repeat && h("span", { class: "meta" }, showRepeat(repeat), zone);
  const move = repeat ? t("Move only the next reminder") : t("Change the reminder: {when}", { when: showWhen(at) });

  return h(
    Entry,
    { picture: channel ? pictureOf({ channel }) : tile("clock"), about, text, note },
    buttons([
      { label: t("Edit"), icon: "edit", key: "", run: () => edit(reminder, t("Reminder")) },
      { label: move, icon: "clock", key: "", run: (button) => reschedule(button, id, "remind") },
      repeat || channel
        ? { label: t("Delete"), icon: "delete", key: "", run: () => askToEnd(id) }
        : doneAction(() => finishText(reminder)),
    ]),
  );
}

export function Reminders() {
  const rows = allReminders().map((one) =>
    "text" in one ? h(OfText, { key: one.id, reminder: one }) : h(OfMessage, { key: one.id, ...one })
  );
  const add = textButton(t("Set a reminder"), () => askForReminder(""));
  const text = t("Choose “Remind me” in the menu of a message, or type /remind. A due reminder comes to your inbox.");
  return rows.length
    ? [h(Entries, { rows }), h("p", { class: "more-rows" }, add)]
    : h(Empty, { icon: "clock", title: t("No reminders"), text }, add);
}
