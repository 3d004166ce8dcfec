// The statuses of agents, and the prompts that they suggest. Both are signals, and the cluster stores neither.

import { Table } from "../lib/signal.js";
/** @import { Message } from "../api/types.js" */

/**
 * @typedef {{ user: string, conversation: string, thread: string | null, status: string | null,
 *   prompts: { title: string, message: string }[], seconds: number }} Status
 */

/** By the id of a thread, or else by the key of a conversation. @type {Table<Status[]>} */
const statuses = new Table();

/** @param {string} place */
export const statusesIn = (place) => statuses.get(place) ?? [];

/** @param {string} place @param {(all: Status[]) => Status[]} change */
function update(place, change) {
  const next = change(statuses.peek(place) ?? []).filter(({ status, prompts }) => status || prompts.length);
  if (next.length) statuses.set(place, next);
  else if (statuses.peek(place)) statuses.delete(place);
}

/** @param {Status} news */
export function hearStatus(news) {
  const place = news.thread ?? news.conversation;
  update(place, (all) => [...all.filter(({ user }) => user !== news.user), news]);
  setTimeout(() => update(place, (all) => all.filter((one) => one !== news)), news.seconds * 1000);
}

/** A message ends its author's status there. The prompts stay. @param {Message} message */
export const endStatus = ({ user, channel, thread }) =>
  update(thread ?? channel, (all) => all.map((one) => one.user === user ? Object.assign(one, { status: null }) : one));
