// The actions on a card's messages: save, remind, and done.

import { request } from "../../api/client.js";
import { plural, t } from "../../lib/language.js";
import { inboxItems, isCounted, isReminder, loadInbox, markDone, summary } from "../../store/inbox.js";
import { isSaved, later, remind, reminderOf, setSaved } from "../../store/later.js";
import { heldMessage } from "../../store/messages.js";
import { readThrough, unreadAgain } from "../../store/read-through.js";
import { chooseTime } from "../times/times.js";
import { showWhen } from "../times/when.js";
import { confirmed } from "../ui/dialog.js";
import { attempt, toast } from "../ui/toast.js";
import { shownOf } from "./groups.js";
/** @import { Action } from "./card.js" */
/** @import { Group } from "./groups.js" */

/** An undo takes one request for each message. */
const UNDONE_MAX = 100;
/** A reminder for this time is due at once, whatever the clock of this device says. */
const LONG_AGO = new Date("2020-01-01");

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

/** The calls of `readThrough` that are under way. An undo must come after them. @type {Promise<unknown>} */
let reading = Promise.resolve();

/** A conversation with nothing else unread is then read. Gives whether it succeeded. @param {Messages[]} groups */
export async function dismiss(groups) {
  const all = groups.flatMap(({ ids }) => ids);
  if (!await markDone(all)) return false;
  const keys = [...new Set(groups.map(({ channel }) => channel))];
  reading = Promise.all([reading, ...keys.map((key) => readThrough(key, all))]).then(() => {});
  return true;
}

/** Takes `dismiss` back. A due reminder returns only by firing again. @param {Group[]} groups */
async function bringBack(groups) {
  await reading;
  for (const group of groups) {
    for (const id of group.ids) {
      unreadAgain({ id, channel: group.channel });
      await (isReminder(group) ? remind(id, LONG_AGO) : request("DELETE", `/v1/messages/${id}/done`));
    }
  }
  await loadInbox();
}

/** Says that cards of the inbox are done. @param {Group[]} groups */
export function offerUndo(groups) {
  const isFew = groups.flatMap(({ ids }) => ids).length <= UNDONE_MAX;
  toast(t("Marked as done."), { undo: isFew ? () => attempt(bringBack(groups)) : undefined });
}

/** "Done" on a card of the inbox. @param {Group} group */
export async function finishCard(group) {
  const items = inboxItems.value.filter(({ id }) => group.ids.includes(id));
  const shown = shownOf(group).filter((id) => heldMessage(id) !== undefined);
  if (!await mayPass(items, shown, t("Mark as done?"), t("Mark as done"))) return;
  if (await (isReminder(group) ? finish(group) : dismiss([group]))) offerUndo([group]);
}

/** @param {string[]} ids @param {boolean} isOn */
export const setAllSaved = (ids, isOn) => attempt(Promise.all(ids.map((id) => setSaved(id, isOn))));

/** It also takes the card out of the new ones. @param {Messages} group @returns {Action} */
export const saveAction = (group) => ({
  label: t("Save for later"),
  icon: "later",
  key: "s",
  async run() {
    if (!await setAllSaved(group.ids, true)) return;
    toast(t("Saved. You find it under Later."));
    await dismiss([group]);
  },
});

/** @param {() => unknown} run @returns {Action} */
export const doneAction = (run) => ({ label: t("Done|mark an item"), icon: "check", key: "e", isMain: true, run });

/** The messages leave the inbox and Later, with their reminders. @param {Messages} group */
export const finish = async (group) => await dismiss([group]) && setAllSaved(group.ids, false);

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
    if (summary.value?.items.some((item) => ids.includes(item.id))) await dismiss([group]);
  };
  const words = at && showWhen(at);
  const label = words ? t("Change the reminder: {when}", { when: words }) : t("Remind me");
  return later.value ? [{ label, icon: "clock", key: "h", words, run }] : [];
}
