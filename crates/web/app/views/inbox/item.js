// The card of an inbox item, or of a saved or done message. Its first line says why the message is there.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, rich, t } from "../../lib/language.js";
import { showDay } from "../../lib/time.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { message } from "../../store/messages.js";
import { channelPath } from "../../store/router.js";
import { Card } from "./card.js";
import { shownOf } from "./groups.js";
import { cardName, OneLine, wholeMessages } from "./shown.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Action } from "./card.js" */
/** @import { Group } from "./groups.js" */

/** @typedef {(place: Child) => Child[]} Words */

/** @type {Words} */
const inChannel = (channel) => rich("In {channel}", { channel });
/** @type {Words} */
const withPeople = (names) => rich("With {names}", { names });
/** @type {Words} */
const threadWith = (names) => rich("Thread with {names}", { names });

/** The icon, the words for a channel, and those for people. @type {Record<string, [IconName, Words, Words]>} */
const REASONS = {
  mention: ["at", (channel) => rich("Mention in {channel}", { channel }), withPeople],
  keyword: ["search", (channel) => rich("Keyword in {channel}", { channel }), withPeople],
  direct: ["person", (channel) => [channel], withPeople],
  reply: ["thread", (channel) => rich("Reply in {channel}|noun", { channel }), threadWith],
  everyone: ["people", (channel) => rich("To everyone in {channel}", { channel }), withPeople],
  channel: ["hash", (channel) => rich("New in {channel}", { channel }), withPeople],
  reminder: [
    "clock",
    (channel) => rich("Reminder from {channel}", { channel }),
    (names) => [t("Reminder"), " · ", ...withPeople(names)],
  ],
  thread: ["thread", (channel) => rich("Thread in {channel}", { channel }), threadWith],
  saved: ["later", inChannel, withPeople],
  done: ["check", inChannel, withPeople],
};

/** @param {{ group: Group, actions: Action[], isDated?: boolean }} props */
function Item({ group: { key, ids, asking, channel, reason, thread }, actions, isDated }) {
  const href = channelPath(channel, ids[0]);
  const [sign, ofChannel, ofPeople] = REASONS[reason] ?? REASONS.done;
  const words = isDirect(channel) ? ofPeople : ofChannel;
  const size = ids.length > 1 &&
    h("span", { class: "wide-only" }, ` · ${plural(ids.length, "{count} message", "{count} messages")}`);
  const where = [icon(sign), h("span", { class: "cut" }, words(h("b", null, h("bdi", null, labelOf(channel)))), size)];
  // A reply goes to the thread, except in a direct conversation.
  const place = { channel, thread: thread ?? (isDirect(channel) ? undefined : ids.at(-1)) };
  const shown = shownOf({ ids, asking });
  const earlier = ids.length - shown.length;
  const label = cardName(words(labelOf(channel)).join(""), (asking ?? ids).at(-1));
  return h(
    Card,
    { name: key, label, href, where, actions, place },
    thread && !shown.includes(thread) && h(OneLine, { id: thread }),
    earlier > 0 &&
      h(
        "p",
        { class: "context" },
        h(
          "a",
          { class: "link", href },
          plural(earlier, "Open {count} earlier message", "Open {count} earlier messages"),
        ),
      ),
    wholeMessages(shown, isDated),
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
    // deno-lint-ignore texts/untranslated
    const heading = title === last ? [] : [h("h2", { key: `title ${group.key}`, class: "group-title" }, last = title)];
    return [...heading, h(Item, { key: group.key, group, actions: actionsOf(group), isDated: Boolean(own) })];
  });
}
