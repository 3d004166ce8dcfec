// The user's own votes. The counts always come from the server, so they never show a vote that is not stored.

import { ask, getOrNull } from "../api/client.js";
import { t } from "../lib/language.js";
import { Table } from "../lib/signal.js";
import { reread } from "./messages.js";
import { defineAction, Guesses } from "./queue.js";
import { me } from "./session.js";
/** @import { Poll } from "../api/types.js" */
/** @import { Kind } from "./queue.js" */

/** As the server has sent them. @type {Table<number[]>} */
const stored = new Table();
/** @type {Guesses<number[]>} */
const sending = new Guesses();

/** Whether the message itself tells each user's vote. @param {Poll} poll */
export const namesAll = (poll) => poll.options.every(({ count, users }) => users.length === count);

/** @param {string} id */
export const isSending = (id) => Boolean(sending.get(id));

/** The places of the chosen options. Undefined while they are unknown. @param {string} id @param {Poll} poll */
export function ownVote(id, poll) {
  const named = poll.options.flatMap(({ users }, place) => (users.includes(me()) ? [place] : []));
  return sending.get(id) ?? (namesAll(poll) ? named : stored.get(id));
}

/** @param {string} id */
export async function loadVote(id) {
  const before = stored.peek(id);
  const response = await getOrNull(`/v1/messages/${id}/vote`);
  // The response may be older than a vote that was stored meanwhile.
  if (response && stored.peek(id) === before) stored.set(id, response.options);
}

/** @type {Kind<{ id: string, options: number[] }>} */
const VOTE = {
  subject: ({ id }) => id,
  send: ({ id, options }, key) => ask("PUT", `/v1/messages/${id}/vote`, { key, body: { options } }),
  show: ({ id, options }, ended) => sending.show(id, options, ended),
  settle({ id, options }, isStored) {
    if (isStored) stored.set(id, options);
    else loadVote(id);
    return reread(id);
  },
  failure: (_, reason) => t("Your vote was not confirmed. {reason}", { reason }),
};
const setVote = defineAction("vote", VOTE);

/** @param {string} id @param {number[]} options */
export const vote = (id, options) => void setVote({ id, options });
