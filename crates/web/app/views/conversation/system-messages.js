// The quiet lines between a channel's messages that report changes to its members, its topic and its privacy,
// and of threads that have left it.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { listed, plural, t } from "../../lib/language.js";
import { labelOf } from "../../store/channels.js";
import { message as messageOf, movedTo } from "../../store/messages.js";
import { nameOf } from "../../store/people.js";
import { channelPath } from "../../store/router.js";
import { systemMessagesOf } from "../../store/system-messages.js";
import { Clock } from "../people/author.js";
import { merged } from "./system-runs.js";
/** @import { SystemMessage } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */

const NAMES_MAX = 3;

/** Null if the thread has come back. @param {string} key @param {string} thread @param {string} name @returns {[IconName, Child] | null} */
function describeMove(key, thread, name) {
  const first = messageOf(thread) ?? movedTo(thread);
  if (!first) return ["thread", t("{name} moved a thread to another channel", { name })];
  if (first.channel === key) return null;

  const text = t("{name} moved a thread to {channel}", { name, channel: labelOf(first.channel) });
  return ["thread", h("a", { class: "link", href: channelPath(first.channel, first.id, first.id) }, text)];
}

/** Null for a type of a later release. @param {string} key @param {SystemMessage} message @returns {[IconName, Child] | null} */
function describe(key, { type, user, members, others, thread }) {
  const count = members.length + others;
  const values = {
    name: user ? nameOf(user) : t("An admin"),
    names: listed(members.slice(0, NAMES_MAX).map(nameOf), count),
  };
  switch (type) {
    case "members_added":
      return [
        "people",
        user ? t("{name} added {names}", values) : plural(count, "{names} joined", "{names} joined", values),
      ];
    case "members_removed":
      return [
        "leave",
        user ? t("{name} removed {names}", values) : plural(count, "{names} left", "{names} left", values),
      ];
    case "topic_changed":
      return ["edit", t("{name} changed the topic", values)];
    case "made_private":
      return ["lock", t("{name} made the channel private", values)];
    case "thread_moved":
      return describeMove(key, thread ?? "", values.name);
    default:
      return null;
  }
}

/** @param {{ channel: string, message: SystemMessage }} props */
function Line({ channel, message }) {
  const description = describe(channel, message);
  return description && h(
    "div",
    { class: "system-message", "data-testid": "system-message" },
    icon(description[0]),
    h("p", null, description[1], " ", h(Clock, { at: message.at })),
  );
}

/**
 * Inserts the lines by their ids. Those beyond the shown part of the channel are left out.
 * @param {{ id: string, at: number, author: string, row?: Child }[]} items
 * @param {string} key @param {{ reachesStart: boolean, reachesEnd: boolean }} shown
 */
export function addSystemMessages(items, key, { reachesStart, reachesEnd }) {
  const ids = items.map(({ id }) => id);
  if (!ids.length && !(reachesStart && reachesEnd)) return;

  const from = reachesStart ? "" : ids[0];
  const inside = systemMessagesOf(key, from).filter(({ id }) => id > from && (reachesEnd || id < ids[ids.length - 1]));
  for (const message of merged(inside, ids)) {
    const id = `${message.id}-${message.type}`;
    const item = { id, at: Date.parse(message.at), author: id, row: h(Line, { key: id, channel: key, message }) };
    items.splice(items.findLastIndex((other) => other.id.slice(0, message.id.length) <= message.id) + 1, 0, item);
  }
}
