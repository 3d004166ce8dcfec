// The user's own votes. The counts always come from the server, so they never show a vote that is not stored.
//
// A poll has one request under way at a time, and the last choice wins. A refused vote is taken back, and says so.
// Without an answer it is repeated, also after a reload. If the browser cannot keep it, it asks before the page closes.

import { getOrNull, reasonOf, request } from "../../api/client.js";
import { t } from "../../lib/language.js";
import { holdPage } from "../../lib/reload.js";
import { Table } from "../../lib/signal.js";
import { reread } from "../../store/messages.js";
import { notify } from "../../store/notice.js";
import { confirmed, me } from "../../store/session.js";
import { keptVotes } from "../../store/unanswered.js";
/** @import { Vote } from "../../store/unanswered.js" */
/** @import { Poll } from "../../api/types.js" */

/** As the server has told them. @type {Table<number[]>} */
const stored = new Table();
/** @type {Table<{ choice: Vote, isKept: boolean }>} */
const sending = new Table();

/** Whether the message itself tells each user's vote. @param {Poll} poll */
export const namesAll = (poll) => poll.options.every(({ count, users }) => users.length === count);

/** @param {string} id */
export const isSending = (id) => Boolean(sending.get(id));

/** The places of the chosen options. Undefined while they are unknown. @param {string} id @param {Poll} poll */
export function ownVote(id, poll) {
  const named = poll.options.flatMap(({ users }, place) => (users.includes(me()) ? [place] : []));
  return sending.get(id)?.choice.options ?? (namesAll(poll) ? named : stored.get(id));
}

/** @param {string} id */
export async function loadVote(id) {
  const before = stored.peek(id);
  const answer = await getOrNull(`/v1/messages/${id}/vote`);
  // The answer may be older than a vote that was stored meanwhile.
  if (answer && stored.peek(id) === before) stored.set(id, answer.options);
}

const tellFailure = (reason = "") => notify(t("Your vote was not confirmed. {reason}", { reason }));

/** @param {Vote} choice */
async function put(choice) {
  const { id, options } = choice;
  try {
    await request("PUT", `/v1/messages/${id}/vote`, { options }, Infinity).finally(() => keptVotes.remove(choice));
    stored.set(id, options);
    await reread(id);
  } catch (error) {
    tellFailure(reasonOf(error));
    // A request without an answer may have taken effect.
    reread(id);
    loadVote(id);
  }
}

/** @param {string} id @param {number[]} options */
export async function vote(id, options, at = Date.now()) {
  const isBusy = Boolean(sending.peek(id));
  const choice = { id, options, at };
  sending.set(id, { choice, isKept: keptVotes.add(choice) });
  if (isBusy) return;

  const release = holdPage(() => !sending.peek(id)?.isKept);
  await confirmed;
  for (let next; (next = sending.peek(id));) {
    // Another tab may have changed or sent the vote meanwhile.
    const newest = next.isKept ? keptVotes.all().find((one) => one.id === id) : next.choice;
    if (newest) await put(newest);
    if (sending.peek(id) === next) sending.delete(id);
  }
  release();
}

if (keptVotes.expire()) tellFailure();
for (const { id, options, at } of keptVotes.all()) vote(id, options, at);
