// The card of an inbox item, or of a saved or done message. Its first line says why the message is there.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { showDay } from "../../lib/time.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { message } from "../../store/messages.js";
import { channelPath } from "../../store/router.js";
import { counted } from "../ui/pages.js";
import { Card } from "./card.js";
import { OneLine, wholeMessages } from "./shown.js";
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Action } from "./card.js" */
/** @import { Group } from "./groups.js" */

const SHOWN_MAX = 5;

/** The icon, the words before a channel, and those before people. @type {Record<string, [IconName, string, string]>} */
const REASONS = {
  mention: ["at", "Mention in ", "With "],
  keyword: ["search", "Keyword in ", "With "],
  direct: ["person", "", "With "],
  reply: ["thread", "Reply in ", "Thread with "],
  everyone: ["people", "To everyone in ", "With "],
  channel: ["hash", "New in ", "With "],
  reminder: ["clock", "Reminder from ", "Reminder · With "],
  thread: ["thread", "Thread in ", "Thread with "],
  saved: ["later", "In ", "With "],
  done: ["check", "In ", "With "],
};

/** @param {{ group: Group, actions: Action[], isDated?: boolean }} props */
function Item({ group: { key, ids, channel, reason, thread }, actions, isDated }) {
  const href = channelPath(channel, ids[0]);
  const [sign, inChannel, withPeople] = REASONS[reason] ?? REASONS.done;
  const words = isDirect(channel) ? withPeople : inChannel;
  const size = ids.length > 1 && h("span", { class: "wide-only" }, ` · ${counted(ids.length, "message")}`);
  const where = [icon(sign), h("span", { class: "cut" }, words, h("b", null, h("bdi", null, labelOf(channel))), size)];
  // An answer goes to the thread, except in a direct conversation.
  const place = { channel, thread: thread ?? (isDirect(channel) ? undefined : ids.at(-1)) };
  const earlier = ids.length - SHOWN_MAX;
  return h(
    Card,
    { name: key, label: words + labelOf(channel), href, where, actions, place },
    thread && h(OneLine, { id: thread }),
    earlier > 0 &&
      h("p", { class: "context" }, h("a", { class: "link", href }, `Open ${counted(earlier, "earlier message")}`)),
    wholeMessages(ids.slice(-SHOWN_MAX), isDated),
  );
}

/** @param {Group} group */
function dayOf({ ids }) {
  const postedAt = message(ids[ids.length - 1])?.posted_at;
  return postedAt && showDay(postedAt);
}

/**
 * Cards under headings: the one that `titleOf` gives, or else their day.
 * @param {Group[]} groups
 * @param {(group: Group) => Action[]} actionsOf
 * @param {(group: Group) => string | false} [titleOf]
 */
export function underHeadings(groups, actionsOf, titleOf) {
  let last = "";
  return groups.flatMap((group) => {
    const own = titleOf?.(group);
    const title = own || dayOf(group) || last;
    const heading = title === last ? [] : [h("h2", { key: `title ${group.key}`, class: "group-title" }, last = title)];
    return [...heading, h(Item, { key: group.key, group, actions: actionsOf(group), isDated: Boolean(own) })];
  });
}
