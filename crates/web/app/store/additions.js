// The channels to which other people have added the user. Each stands in the inbox until the user opens or dismisses it.

import { getOrNull, request } from "../api/client.js";
import { effect, signal } from "../lib/signal.js";
import { coalesced } from "./batch.js";
import { keepLoaded, onEvent } from "./events.js";
import { openChannel } from "./router.js";
import { isShared, me } from "./session.js";
/** @import { Addition } from "../api/types.js" */

/** The newest first. */
export const additions = signal(/** @type {Addition[]} */ ([]));

const load = coalesced(async () => {
  const response = isShared() && await getOrNull("/v1/inbox/additions");
  if (response) additions.value = response.additions;
});

/** After a failure, the next read brings the addition back. @param {string} key */
export function dismissAddition(key) {
  additions.value = additions.peek().filter(({ channel }) => channel !== key);
  return request("DELETE", `/v1/inbox/additions/${encodeURIComponent(key)}`).catch(() => {});
}

keepLoaded(["conversation_opened"], load);
onEvent(({ type, member }) => {
  const mayHaveGone = additions.peek().length > 0 && ["inbox_changed", "channel_removed"].includes(type);
  if (mayHaveGone || member === me()) load();
});

effect(() => {
  const key = openChannel();
  if (key && additions.value.some(({ channel }) => channel === key)) queueMicrotask(() => dismissAddition(key));
});
