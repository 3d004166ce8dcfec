// Presence and "is typing". The web app tells the gateway whether the user is active, and whose presence it shows.

import { ask, channelApi, link, withQuery } from "../api/client.js";
import { isTouch } from "../lib/device.js";
import { effect, signal, Table } from "../lib/signal.js";
import { isPageOld, socket } from "./connection.js";
import { isShared, me } from "./session.js";
/** @import { Place } from "./drafts.js" */

/** @typedef {{ type: string, user: string, active?: boolean, conversation?: string, thread?: string | null }} Signal */

const REPORT_EVERY_MS = 30_000;
const LASTING_MS = 240_000;
const REPORT_PAUSE_MS = 250;
const IDLE_MS = 600_000;
const TYPING_EVERY_MS = 3_000;
const TYPING_SHOWN_MS = 5_000;
const PEOPLE_MAX = 200;

/** Names this tab in its stream and in its reports. */
export const CLIENT = crypto.getRandomValues(new Uint32Array(1))[0].toString(16);

/** @type {Table<boolean>} */
const active = new Table();
/** @type {Set<string>} */
const shown = new Set();
const typing = signal(/** @type {Signal[]} */ ([]));

let inputAt = Date.now();
let typedAt = 0;
let dueAt = 0;
let timer = 0;
let wasActive = false;

/** @type {string | undefined} */
let channel;

/** The time since the last input. */
export const idleMs = () => Date.now() - inputAt;

/** A hidden tab on a phone is about to be frozen, so its user needs pushes. */
export const isUserActive = () => idleMs() < IDLE_MS && !(document.hidden && isTouch());

async function report() {
  timer = 0;
  // The socket's hello causes a report.
  if (!isShared() || link.gate) return;
  for (const handle of shown) if (!active.isWatched(handle)) shown.delete(handle);
  const people = [...shown].slice(-PEOPLE_MAX);
  wasActive = isUserActive();

  const presence = { active: wasActive, channel, people };
  dueAt = 0;
  if (socket.peek()?.configure("presence", presence)) return;

  // A gateway of another release may refuse the field.
  const body = { ...presence, lasting: !isPageOld.peek() || undefined };
  const response = await ask("PUT", `/v1/me/clients/${CLIENT}`, { body }).catch(() => null);
  if (response?.status === 200) hearPresent({ lasting: false, ...response.body, people });
}

/** The response to a report. @param {{ people: string[], active: string[], lasting?: boolean }} response */
export function hearPresent({ people, active: present, lasting = true }) {
  if (lasting) dueAt = Date.now() + LASTING_MS;
  for (const handle of people) active.set(handle, present.includes(handle));
}

export const reportSoon = () => void (timer ||= setTimeout(report, REPORT_PAUSE_MS));

/** @param {string} handle */
export function isActive(handle) {
  if (!shown.has(handle)) reportSoon();
  shown.add(handle);
  return active.get(handle) ?? false;
}

/** The handles of those who are typing there. @param {Place} place */
export const typingIn = ({ channel: key, thread }) =>
  typing.value.filter((one) => one.conversation === key && (one.thread ?? "") === (thread ?? "")).map((one) =>
    one.user
  );

/** @param {string} user */
export function endTyping(user) {
  if (user === me()) typedAt = 0;
  if (typing.peek().some((one) => one.user === user)) typing.value = typing.peek().filter((one) => one.user !== user);
}

/** @param {Signal} update */
export function hearSignal(update) {
  if (update.type === "presence") return active.set(update.user, Boolean(update.active));
  typing.value = [...typing.peek().filter(({ user }) => user !== update.user), update];
  setTimeout(() => typing.peek().includes(update) && endTyping(update.user), TYPING_SHOWN_MS);
}

/** @param {Place} place */
export function sendTyping({ channel: key, thread }) {
  if (!isShared() || Date.now() - typedAt < TYPING_EVERY_MS) return;
  typedAt = Date.now();
  ask("POST", withQuery(`${channelApi(key)}/typing`, { thread })).catch(() => null);
}

/** @param {() => string | undefined} openChannel */
export function startSignals(openChannel) {
  const onInput = () => {
    inputAt = Date.now();
    if (!wasActive && isUserActive()) reportSoon();
  };
  // A screen reader and a phone's keyboard may cause only the last three.
  for (const type of ["pointerdown", "pointermove", "wheel", "keydown", "focus", "click", "input"]) {
    addEventListener(type, onInput, { capture: true, passive: true });
  }
  document.addEventListener(
    "visibilitychange",
    () => document.hidden ? wasActive && !isUserActive() && report() : onInput(),
  );
  // A report after the end of the stream would keep the user active.
  addEventListener("pagehide", () => inputAt = 0);
  setInterval(() => (Date.now() > dueAt || wasActive !== isUserActive()) && report(), REPORT_EVERY_MS);
  effect(() => (channel = openChannel()) && reportSoon());
}
