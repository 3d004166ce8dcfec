// Keeps the mirror current, with one call at a time for the sidebar and the inbox together.
//
// 1. A caller gets the response of a request that has left after its call.
// 2. A renewal is the first call after the start or a reset. It also brings the small lists, and checks the kept people.
// 3. Without an account, or after a refusal, callers get null.

import { getOrNull, link, withQuery } from "../api/client.js";
import { signal } from "../lib/signal.js";
import { coalesced } from "./batch.js";
import { advance } from "./mirror.js";
import { checkKeptPeople, refreshPeople } from "./people.js";
import { isShared } from "./session.js";
import { expectUnread } from "./unread.js";
/** @import { ListName, Mirror } from "./mirror.js" */

export const mirror = signal(/** @type {Mirror | null} */ (null));
/** Counts the responses that were merged. */
export const merges = signal(0);

let isRenewalDue = false;

/** @param {boolean} isRenewal */
async function call(isRenewal) {
  const people = isRenewal ? checkKeptPeople() : null;
  const learnUnread = expectUnread();
  const next = await advance(mirror.peek(), people ? { lists: true, ...people.query } : {});
  if (!next) return null;

  // After another reset, this response may be older than a missed change.
  if (!isRenewalDue) people?.learn(next.changes);
  const isWhole = isRenewal || next.changes.whole;
  learnUnread((isWhole ? next.mirror : next.changes).conversations, isWhole);

  mirror.value = next.mirror;
  merges.value += 1;
  return { ...next.mirror, lists: next.changes.lists };
}

/** It waits for the gate, because only the server's session tells whether the user has an account. */
export const loadChanges = coalesced(async () => {
  const isRenewal = isRenewalDue;
  isRenewalDue = false;

  const next = isShared() ? await call(isRenewal) : null;
  if (!next) mirror.value = null;
  return next;
}, () => link.gate);

export function renew() {
  isRenewalDue = true;
  const response = loadChanges();
  refreshPeople(response);
  return response;
}

/** The response of a renewal whose request has not left yet, or null. */
export const dueRenewal = () => isRenewalDue ? loadChanges() : null;

/** A page of a small list: from a due renewal if that has the list, else from its route. @param {ListName} name */
export async function readList(name, cursor = "") {
  const inline = cursor ? null : (await dueRenewal())?.lists?.[name];
  return inline ?? getOrNull(withQuery(name === "sidebar" ? "/v1/me/sidebar" : `/v1/${name}`, { cursor }));
}
