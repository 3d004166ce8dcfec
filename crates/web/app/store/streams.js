// The order of a streamed message's states, and the moment at which it counts as new.

/** @import { Event, Message } from "../api/types.js" */

const ENDED_MAX = 1_000;

/** The streams whose end has been heard. A link preview may change such a message again. @type {Set<string>} */
const ended = new Set();

/** @param {Message | null | undefined} message */
export const isGrowing = (message) => message?.stream?.state === "growing" && !message.deleted_at;

/**
 * `next`, with the text and the stream of `old` if those are newer. An event of a private conversation may lack the text.
 * @template {Message} T
 * @param {T} next @param {Message | undefined} old @returns {T}
 */
export function notOlder(next, old) {
  if (!old?.stream || !next.stream || next.deleted_at) return next;
  if (old.deleted_at) return { ...next, ...old };
  const isBehind = !isGrowing(old) || !next.text || (next.stream.pieces ?? 0) < (old.stream.pieces ?? 0);
  return {
    ...next,
    text: next.text || old.text,
    ...isGrowing(next) && isBehind && { text: old.text, stream: old.stream },
  };
}

/** Whether an event brings a whole new message. A streamed one arrives with its end. Ask once for each event. @param {Event} event */
export function arrivesWith({ type, message }) {
  if (!message?.stream) return type === "message_posted";
  const { id, edited_at, deleted_at } = message;
  if (type !== "message_edited" || edited_at || deleted_at || isGrowing(message) || ended.has(id)) return false;
  if (ended.size > ENDED_MAX) ended.clear();
  ended.add(id);
  return true;
}
