// The timelines that are open, and those that were open last. All follow the events, so a return needs no request.

import { signal } from "../lib/signal.js";
import { countMessages, learnPosted, reread, sweepMessages } from "./messages.js";
import { need } from "./named.js";
import { isOwnWriting } from "./session.js";
import { Timeline } from "./timeline.js";
/** @import { Message } from "../api/types.js" */

const RESTING_MAX = 12;
const SWEEP_EVERY = 1_000;

/** The one that was opened last is the last. @type {Map<string, Timeline>} */
export const timelines = new Map();
/** Counts the calls of `dropTimelines`. */
export const drops = signal(0);
let sweepAt = SWEEP_EVERY;

/** @param {string} channel @param {string | null} [thread] */
export function timelineOf(channel, thread) {
  const name = `${channel} ${thread ?? ""}`;
  const timeline = timelines.get(name) ?? new Timeline(channel, thread ?? null);
  timelines.set(name, timeline);
  return timeline;
}

/** @typedef {{ target?: string | null, readUpTo?: string | null }} Opening */

/** @param {Timeline} timeline @param {Opening} place */
function hasPlace(timeline, { target, readUpTo }) {
  const { ids, isAtStart, isAtEnd, status } = timeline.window.peek();
  if (target) return ids.includes(target);
  return status === "ready" && isAtEnd && (!readUpTo || isAtStart || ids[0] <= readUpTo);
}

/** @param {Timeline} timeline @param {Opening} place */
function load(timeline, place) {
  if (hasPlace(timeline, place) && !timeline.isStale) return Promise.resolve();
  return place.target ? timeline.loadAround(place.target) : timeline.loadNewest(place.readUpTo);
}

/** The events must begin before a read. A stale timeline is read again anyway. */
function needEvents() {
  const followed = [...timelines.values()].filter((one) => one.views || one.isBusy || !one.isStale);
  need("timelines", followed.map((one) => one.channel));
}

/** Reads the newest messages of a timeline whose view does not know yet where to open. @param {Timeline} timeline */
export function prepareTimeline(timeline) {
  if (timeline.isBusy || timeline.window.peek().status !== "loading") return;

  needEvents();
  timeline.loadAhead();
}

/**
 * A view begins to show a timeline: at `target`, else at the first message after `readUpTo`, else at the end.
 * A window that has this place already is shown at once. Call `close` when the view goes.
 * @param {Timeline} timeline
 * @param {Opening} place
 */
export function openTimeline(timeline, place = {}) {
  const name = `${timeline.channel} ${timeline.thread ?? ""}`;
  timelines.delete(name);
  timelines.set(name, timeline);
  timeline.views += 1;
  timeline.isAhead = false;
  needEvents();
  need("list", []);

  const isShown = hasPlace(timeline, place);
  const loaded = timeline.readAhead?.then(() => load(timeline, place)) ?? load(timeline, place);
  const stopWatching = timeline.window.subscribe(sweepIfDue);
  const close = () => {
    stopWatching();
    timeline.views -= 1;
    if (!timeline.views) timeline.rest();
    const resting = [...timelines].filter(([, { views, isAhead }]) => !views && !isAhead);
    for (const [name] of resting.slice(0, -RESTING_MAX)) timelines.delete(name);
  };
  return { isShown, loaded, close };
}

/** Frees what no window holds. It gives the messages that are shown outside of windows. */
function sweep() {
  const listed = [...timelines.values()].flatMap(({ window, thread }) => [...window.peek().ids, thread ?? ""]);
  const others = sweepMessages(new Set(listed));
  sweepAt = countMessages() + SWEEP_EVERY;
  return others;
}

/** A read that is under way has messages that no window holds yet. */
const isReading = () => [...timelines.values()].some(({ isBusy }) => isBusy);

function sweepIfDue() {
  if (countMessages() > sweepAt && !isReading()) sweep();
}

/** A new message, from an event or from the response to a post. @param {Message} message @param {object} [receipt] */
export function addMessage(message, receipt) {
  sweepIfDue();
  learnPosted(message, receipt);
  for (const timeline of timelines.values()) timeline.add(message, Boolean(receipt));
  if (!message.stream) countArrival(message);
}

/** @param {Message} message */
export function countArrival(message) {
  for (const timeline of timelines.values()) {
    if (!isOwnWriting(message) && timeline.shows(message)) timeline.arrivals.value += 1;
  }
}

/** Events may have been missed, in one conversation or in all. @param {string} [channel] */
export function resetTimelines(channel) {
  if (!channel && !isReading()) sweep().forEach(reread);
  for (const timeline of timelines.values()) if (!channel || timeline.channel === channel) timeline.reset();
}

/** The user may not read this conversation any more. @param {string} channel */
export function dropTimelines(channel) {
  for (const [name, timeline] of timelines) {
    if (timeline.channel !== channel) continue;
    timeline.window.value = { ids: [], isAtStart: false, isAtEnd: false, status: "missing" };
    if (!timeline.views) timelines.delete(name);
  }
  drops.value = drops.peek() + 1;
}
