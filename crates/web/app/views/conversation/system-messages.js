// The quiet lines between a channel's messages that tell of changes to its members, its topic and its privacy.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { listed, plural, t } from "../../lib/language.js";
import { nameOf } from "../../store/people.js";
import { systemMessagesOf } from "../../store/system-messages.js";
import { Clock } from "../people/author.js";
import { merged } from "./system-runs.js";
/** @import { SystemMessage } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */

const NAMES_MAX = 3;

/** Null for a type of a later release. @param {SystemMessage} message @returns {[IconName, string] | null} */
function tell({ type, user, members, others }) {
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
    default:
      return null;
  }
}

/** @param {{ message: SystemMessage }} props */
function Line({ message }) {
  const told = tell(message);
  return told && h(
    "div",
    { class: "system-message", "data-testid": "system-message" },
    icon(told[0]),
    h("p", null, told[1], " ", h(Clock, { at: message.at })),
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
    const item = { id, at: Date.parse(message.at), author: id, row: h(Line, { key: id, message }) };
    items.splice(items.findLastIndex((other) => other.id.slice(0, message.id.length) <= message.id) + 1, 0, item);
  }
}
