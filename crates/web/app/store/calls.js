// The running calls, and the one that this tab is in. `views/call` has all the rest, and loads on demand.

import { signal, Table } from "../lib/signal.js";
import { coalesced } from "./batch.js";
import { readList } from "./changes.js";
import { keepLoaded, onEvent } from "./events.js";
import { moveToTab, read, takeFromTab, write } from "./keep.js";
import { confirmed, me, session } from "./session.js";
/** @import { RunningCall, RunningCalls } from "../api/types.js" */

/** @typedef {{ key: string, id: string, client: string, microphone: boolean, hadPicture: boolean }} Seat */

/** A call waits this long for a person whom it has lost. */
export const RETURN_MS = 30_000;
const SEAT = "call-seat";

/** By conversation. @type {Table<RunningCall>} */
export const calls = new Table();
/** "off", "built_in", or the address of another service. */
export const callService = signal("off");
/** The conversation whose call this tab is in, or "". */
export const callHere = signal("");
/** Whether that conversation shows the call instead of its messages. */
export const isStageOpen = signal(false);
/** Whether the web app has something to show about calls: its own one, or a ring. */
export const isCallNear = signal(false);

let changes = 0;

/** @param {RunningCall} running */
function learn(running) {
  if (running.call.ringing.some(({ user }) => user === me())) isCallNear.value = true;
  calls.set(running.channel, running);
}

/** @type {() => Promise<void>} */
export const loadCalls = coalesced(async () => {
  const before = changes;
  /** @type {RunningCalls | null} */
  const found = session.peek()?.account ? await readList("calls") : null;
  if (!found) return;
  callService.value = found.service;
  if (changes !== before) return void loadCalls();
  for (const key of calls.keys()) calls.delete(key);
  found.calls.forEach(learn);
});

/** For the next page in this tab. After a sign-out, nothing is written. @param {Seat} seat */
export function keepSeat(seat) {
  write(SEAT, { ...seat, user: me(), at: Date.now() });
  moveToTab(SEAT);
}

/** Gives the seat once, and only just after a reload. Back, or a restored tab, must open no microphone. */
export async function takeSeat() {
  if (!takeFromTab(SEAT).length) return null;
  const seat = read(SEAT, /** @type {Seat & { user: string, at: number } | null} */ (null));
  write(SEAT, undefined);

  const [visit] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  if (!seat || visit?.type !== "reload") return null;
  await confirmed;
  return seat.user === me() && Date.now() - seat.at < RETURN_MS ? seat : null;
}

export function startCalls() {
  keepLoaded(["team_changed"], loadCalls);
  onEvent(({ type, message, member }) => {
    if (member === me()) loadCalls();
    if (!message || !["message_posted", "call_changed", "message_deleted"].includes(type)) return;
    const { channel, id, call } = message;
    const isKnown = calls.peek(channel)?.id === id;
    if (call || isKnown) changes += 1;
    if (call && !call.ended_at) learn({ channel, id, call });
    else if (isKnown) calls.delete(channel);
  });
}
