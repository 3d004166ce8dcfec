// Marks a whole conversation as read. Keys, menus and buttons all come here, so that none hides a mention silently.

import { plural, t } from "../../lib/language.js";
import { isOffline } from "../../lib/network.js";
import { countIn, isCounted, isShownIn, loadInbox, markDone, newItems } from "../../store/inbox.js";
import { markAllRead, markRead, mentionsIn, unread } from "../../store/unread.js";
import { confirmed } from "../ui/dialog.js";
/** @import { NewItem } from "../../api/types.js" */
/** @import { Timeline } from "../../store/timeline.js" */

/** @typedef {{ isKept: boolean, timeline: Timeline, items: NewItem[], visible: string[], release: () => void }} Marker */

/** @param {number} count */
function mayHide(count) {
  const text = plural(
    count,
    "This also takes {count} message out of your inbox that you have not seen.",
    "This also takes {count} messages out of your inbox that you have not seen.",
  );
  return confirmed({ title: t("Mark as read?"), text, action: t("Mark as read"), isCautious: true });
}

/** The inbox learns of a mention later than the conversation. @param {string[]} keys */
const isInboxBehind = (keys) => keys.some((key) => mentionsIn(key) > countIn(key)) && !isOffline();

/** The items that end when these conversations are read. @param {string[]} keys */
const itemsIn = (keys) => newItems.value.filter((item) => !item.edited && keys.some((key) => isShownIn(item, key)));

/**
 * Asks first if messages for the user would leave the inbox unseen. What arrives during the question stays unread.
 * @param {string} key @param {Marker} [marker] of the open list, which also ends the items of edited messages
 */
export async function markConversationRead(key, marker) {
  if (marker && !marker.isKept) return;
  const newest = unread.peek(key)?.newest ?? "";
  const last = marker?.timeline.window.peek().ids.at(-1) ?? "";
  if (isInboxBehind([key])) await loadInbox();

  const edited = marker?.items.filter((item) => item.edited) ?? [];
  const ending = [...edited, ...itemsIn([key])];
  const unseen = ending.filter((item) => isCounted(item) && !marker?.visible.includes(item.id));
  if (unseen.length && !await mayHide(unseen.length)) return;

  if (last) markRead(key, last);
  if (newest) markRead(key, newest);
  else markAllRead(key);
  if (edited.length) markDone(edited.map(({ id }) => id));
  marker?.release();
}

/** Asks once for all conversations of a section. @param {string[]} keys */
export async function markSectionRead(keys) {
  const ends = keys.map((key) => unread.peek(key)?.newest ?? "");
  if (isInboxBehind(keys)) await loadInbox();

  const unseen = itemsIn(keys).filter(isCounted);
  if (unseen.length && !await mayHide(unseen.length)) return;
  keys.forEach((key, at) => markRead(key, ends[at]));
}
