// Decides whether a message mentions the user, and whether it can be in the user's inbox.

import { mentioned } from "../text/plain.js";
import { isDirect } from "./channels.js";
import { connection } from "./connection.js";
import { meansMe } from "./groups.js";
import { hearsAll } from "./inbox.js";
import { isOwnWriting } from "./session.js";
/** @import { Event, Message } from "../api/types.js" */

/** @param {{ text: string, user?: string }} message */
export const mentionsMe = ({ text, user }) => mentioned(text).some((name) => meansMe(name, user));

/** The cluster decides. This only saves a read for most messages. @param {Message} message @param {Event} event */
export function mayBeForMe(message, { for_you }) {
  const { channel, thread, text } = message;
  if (isOwnWriting(message)) return false;
  return (connection.peek().isJoined ? Boolean(for_you) : Boolean(thread)) || isDirect(channel) ||
    hearsAll(channel) || /[@＠!](channel|here|everyone|group)/i.test(text) || mentionsMe({ text });
}
