// The user's own votes. The counts always come from the server, so they never show a vote that is not stored.
//
// A poll has one request under way at a time, and the last choice wins. A refused vote is taken back, and says so.
// Without an answer it is repeated, and the browser asks before it closes the page.

import { getOrNull, reasonOf, request } from "../../api/client.js";
import { t } from "../../lib/language.js";
import { holdPage } from "../../lib/reload.js";
import { Table } from "../../lib/signal.js";
import { reread } from "../../store/messages.js";
import { notify } from "../../store/notice.js";
import { me } from "../../store/session.js";
/** @import { Poll } from "../../api/types.js" */

/** As the server has told them. @type {Table<number[]>} */
const stored = new Table();
/** @type {Table<number[]>} */
const sending = new Table();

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
  const answer = await getOrNull(`/v1/messages/${id}/vote`);
  // The answer may be older than a vote that was stored meanwhile.
  if (answer && stored.peek(id) === before) stored.set(id, answer.options);
}

/** @param {string} id @param {number[]} chosen */
export async function vote(id, chosen) {
  const isBusy = Boolean(sending.peek(id));
  sending.set(id, chosen);
  if (isBusy) return;

  const release = holdPage();
  try {
    let options;
    do {
      options = sending.peek(id) ?? chosen;
      await request("PUT", `/v1/messages/${id}/vote`, { options }, Infinity);
      stored.set(id, options);
      await reread(id);
    } while (sending.peek(id) !== options);
  } catch (error) {
    notify(t("Your vote was not confirmed. {reason}", { reason: reasonOf(error) }));
    // A request without an answer may have taken effect.
    reread(id);
    loadVote(id);
  }
  sending.delete(id);
  release();
}
