// The actions on a card's messages: save, remind, and done.

import { plural, t } from "../../lib/language.js";
import { inboxItems, isCounted, isReminder, markDone, summary, undoDone, unhide } from "../../store/inbox.js";
import { isSaved, later, remind, reminderOf, save, unsave } from "../../store/later.js";
import { heldMessage } from "../../store/messages.js";
import { chooseTime } from "../times/times.js";
import { showWhen } from "../times/when.js";
import { confirmed } from "../ui/dialog.js";
import { LETTERS } from "../ui/letters.js";
import { attempt, toast } from "../ui/toast.js";
import { shownOf } from "./groups.js";
/** @import { Action } from "./card.js" */
/** @import { Group } from "./groups.js" */

/** An undo takes one request for each message. */
const UNDONE_MAX = 100;
/** A reminder for this time is due at once, whatever the clock of this device says. */
const LONG_AGO = "2020-01-01T00:00:00Z";

/** @typedef {{ ids: string[], channel: string }} Messages */

/**
 * Asks before an action ends messages for the user that their card does not show.
 * @param {{ id: string, reason: string }[]} items those that would end
 * @param {string[]} shown
 */
export function mayPass(items, shown, title = t("Mark as read?"), action = t("Mark as read")) {
  const { length } = items.filter((item) => isCounted(item) && !shown.includes(item.id));
  const text = plural(
    length,
    "This also takes {count} message out of your inbox that the card does not show.",
    "This also takes {count} messages out of your inbox that the card does not show.",
  );
  return !length || confirmed({ title, text, action, isCautious: true });
}

/** A conversation with nothing else unread is then read. @param {Messages[]} groups */
function dismiss(groups) {
  markDone(groups.flatMap(({ ids }) => ids), [...new Set(groups.map(({ channel }) => channel))]);
}

/** Takes `dismiss` back. A due reminder returns only by firing again. @param {Group} group */
function bringBack(group) {
  for (const id of group.ids) {
    if (isReminder(group)) {
      unhide(id);
      save(id, LONG_AGO);
    } else undoDone(id, group.channel);
  }
}

/** @param {(() => unknown) | undefined} undo */
export const announceDone = (undo) => toast(t("Marked as done."), { undo });

/** The messages of due reminders stay saved. @param {Group[]} groups of the inbox */
export function finishCards(groups) {
  const isFew = groups.flatMap(({ ids }) => ids).length <= UNDONE_MAX;
  dismiss(groups);
  announceDone(isFew ? () => groups.forEach(bringBack) : undefined);
}

/** "Done" on a card of the inbox. @param {Group} group */
export async function finishCard(group) {
  const items = inboxItems.value.filter(({ id }) => group.ids.includes(id));
  const shown = shownOf(group).filter((id) => heldMessage(id) !== undefined);
  if (!await mayPass(items, shown, t("Mark as done?"), t("Mark as done"))) return;

  finishCards([group]);
  if (isReminder(group)) group.ids.forEach(unsave);
}

/** "Done" under Later: the messages also lose their reminders, and leave the inbox. @param {Messages} group */
export function finishSaved(group) {
  const { ids, channel } = group;
  const items = inboxItems.value.filter(({ id }) => ids.includes(id));
  dismiss([group]);
  const undos = ids.map(unsave);

  announceDone(() => {
    undos.forEach((undo) => undo());
    for (const { id, reason } of items) bringBack({ key: id, ids: [id], channel, reason });
  });
}

/** It also takes the card out of the new ones. @param {Messages} group @returns {Action} */
export const saveAction = (group) => ({
  label: t("Save for later"),
  icon: "later",
  key: LETTERS.save,
  run() {
    for (const id of group.ids) save(id);
    dismiss([group]);
    toast(t("Saved. You find it under Later."));
  },
});

/** @param {() => unknown} run @returns {Action} */
export const doneAction = (run, label = t("Done|mark an item")) => (
  { label, icon: "check", key: LETTERS.done, isMain: true, run }
);

/** A card has one reminder, which takes it out of the new ones. @param {Messages} group @returns {Action[]} */
export function remindActions(group) {
  const { ids } = group;
  const id = ids.find(reminderOf) ?? ids[0];
  const at = reminderOf(id);
  const remove = at && isSaved(id) && { label: t("Remove the reminder"), run: () => attempt(remind(id, null)) };
  const run = async (/** @type {Element} */ button) => {
    const time = await chooseTime(button, "remind", [remove]);
    if (!time || !await attempt(remind(id, time))) return;

    toast(t("Reminder set: {when}", { when: showWhen(time) }));
    if (summary.value?.items.some((item) => ids.includes(item.id))) dismiss([group]);
  };
  const words = at && showWhen(at);
  const label = words ? t("Change the reminder: {when}", { when: words }) : t("Remind me");
  return later.value ? [{ label, icon: "clock", key: LETTERS.remind, words, run }] : [];
}
