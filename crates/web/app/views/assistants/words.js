// The words for an assistant's origin, its times and its actions.

import { showDate, showDay } from "../../lib/time.js";
import { counted } from "../conversation/words.js";
import { DAY_MS } from "./terms.js";
/** @import { AssistantActivity } from "../../api/types.js" */

/** @param {string} host */
export const originOf = (host) => host === "localhost" ? "a program on your computer" : host;

/** "April 8, 2027", or "in 3 days". @param {string} at */
export function showEnd(at, now = Date.now()) {
  const ms = Date.parse(at) - now;
  if (ms > 7 * DAY_MS) return showDate(at);
  const hours = Math.max(1, Math.round(ms / 3_600_000));
  return `In ${hours < 24 ? counted(hours, "hour") : counted(Math.round(hours / 24), "day")}`;
}

/** @param {string | undefined} at */
export function showUse(at, now = Date.now()) {
  if (!at) return "Not used yet";
  const minutes = Math.floor((now - Date.parse(at)) / 60_000);
  if (minutes < 60) return minutes < 1 ? "Used just now" : `Used ${minutes} min ago`;
  const day = showDay(at);
  return day === "Today" || day === "Yesterday" ? `Used ${day.toLowerCase()}` : `Used on ${day}`;
}

/**
 * A verb and its object. The object links to the message, if there is one.
 * @param {AssistantActivity} activity @param {string} place the label of its conversation, or nothing
 * @returns {string[]}
 */
export function deedOf({ tool, count, words }, place) {
  const where = place && ` in ${place}`;
  const quoted = words ? `“${words}”` : "";
  /** @type {Record<string, string[]>} */
  const deeds = {
    search_messages: ["searched for", quoted || "messages"],
    list_conversations: ["listed", counted(count, "conversation")],
    find_people: ["found", counted(count, "person", "people")],
    read_person: ["read", words ? `the profile of ${words}` : "a profile"],
    read_channel: ["read", counted(count, "message") + where],
    read_thread: ["read", `a thread${where}`],
    read_inbox: ["read", "your Inbox"],
    read_file: ["read", `${quoted ? `the file ${quoted}` : "a file"}${where}`],
    send_message: ["wrote", `a message${where}`],
    schedule_message: ["scheduled", `a message${where}`],
    add_reaction: ["reacted to", `a message${where}`],
    mark_read: ["marked", `${place || "a conversation"} as read`],
    mark_done: ["marked", `${counted(count, "item")} of your Inbox as done`],
  };
  return deeds[tool] ?? ["used", tool];
}
