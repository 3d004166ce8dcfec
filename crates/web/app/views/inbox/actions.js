// The actions on a card's messages: save, remind, and done.

import { plural, t } from "../../lib/language.js";
import { isCounted, markDone, summary } from "../../store/inbox.js";
import { isSaved, later, remind, reminderOf, setSaved } from "../../store/later.js";
import { readThrough } from "../../store/read-through.js";
import { chooseTime } from "../times/times.js";
import { showWhen } from "../times/when.js";
import { confirmed } from "../ui/dialog.js";
import { attempt, toast } from "../ui/toast.js";
/** @import { Action } from "./card.js" */

/** @typedef {{ ids: string[], channel: string }} Messages */

/**
 * Asks before a read position passes messages for the user that their card does not show.
 * @param {import("../../api/types.js").NewItem[]} items those that would end
 * @param {string[]} shown
 */
export function mayPass(items, shown) {
  const { length } = items.filter((item) => isCounted(item) && !shown.includes(item.id));
  const text = plural(
    length,
    "This also takes {count} message out of your inbox that the card does not show.",
    "This also takes {count} messages out of your inbox that the card does not show.",
  );
  return !length || confirmed({ title: t("Mark as read?"), text, action: t("Mark as read"), isCautious: true });
}

/** A conversation with nothing else unread is then read. Gives whether it succeeded. @param {Messages[]} groups */
export async function dismiss(groups) {
  const all = groups.flatMap(({ ids }) => ids);
  if (!await markDone(all)) return false;
  for (const key of new Set(groups.map(({ channel }) => channel))) readThrough(key, all);
  return true;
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
