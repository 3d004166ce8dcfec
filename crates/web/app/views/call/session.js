// The page's part in a call: connects, connects again after any trouble, and holds what the server tells.

import { ApiError } from "../../api/client.js";
import { t } from "../../lib/language.js";
import { effect, signal } from "../../lib/signal.js";
import { sleep } from "../../lib/time.js";
import { callHere, calls, isCallNear, isStageOpen, loadCalls } from "../../store/calls.js";
import { notify } from "../../store/notice.js";
import { openChannel } from "../../store/router.js";
import { me } from "../../store/session.js";
import { Connection } from "./connection.js";
import { play, tracks, turnAllOff, turnOff, turnOn } from "./devices.js";
import { sendOffer } from "./offers.js";
/** @import { Notice, Person, Slots } from "./connection.js" */

const GIVE_UP_MS = 30_000;
const RETRY_MS = 300;
/** A busy server may miss a first offer. But a person should soon learn why a call cannot begin. */
const FIRST_RETRIES_MAX = 2;
/** A slow network gets more time at each attempt. */
const CONNECT_MS = 3_000;
const HANG_UP_MS = 1_000;
/** With this many people in a call, a newcomer would interrupt them. */
const TALKING_MIN = 2;
/** @type {Slots} */
const NO_SLOTS = { screen: false, cameras: [], paused: false };
/** @type {Record<string, string>} */
const ENDINGS = {
  removed: t("You are out of the call, because you can no longer write in its conversation."),
  elsewhere: t("You have joined a call on another device."),
  call_elsewhere: t("You have joined a call on another device."),
  call_ended: t("The call has ended."),
};

export const phase = signal(/** @type {"connecting" | "connected" | "reconnecting"} */ ("connecting"));
/** Null unless it is open. */
export const connection = signal(/** @type {Connection | null} */ (null));
export const people = signal(/** @type {Person[]} */ ([]));
export const speaking = signal(/** @type {string[]} */ ([]));
export const sharing = signal(/** @type {string | null} */ (null));
export const slots = signal(NO_SLOTS);
/** Whether the call has rung, and nobody has come since. */
export const isUnanswered = signal(false);
/** The size of the cameras on the stage. */
export const view = signal("none");
/** The call that the page has given up. */
export const dropped = signal(/** @type {{ key: string, id?: string, wasConnected: boolean } | null} */ (null));

/** @typedef {{ key: string, id?: string, number?: number, unreachable?: number, givesUpAt: number, wasConnected: boolean }} Stay */
/** @type {Stay | null} */
let stay = null;
/** A late offer would take the seat of a newer one. @type {Promise<unknown>} */
let lastOffer = Promise.resolve();

/** @param {Notice} notice */
function hear(notice) {
  if (notice.type === "speaking") speaking.value = notice.users;
  if (notice.type === "slots") slots.value = notice;
  if (notice.type !== "people") return;
  const isOfOther = Boolean(notice.sharing) && notice.sharing !== me();
  if (isOfOther && sharing.peek() === me()) turnOff("screen");
  if (isOfOther && !people.peek().length && openChannel() === stay?.key) isStageOpen.value = true;
  if (notice.people.length > 1) isUnanswered.value = false;
  people.value = notice.people;
  sharing.value = notice.sharing;
}

/** Keeps an open connection in step with the page. Resolves with the reason of its end. @param {Stay} own @param {Connection} link */
async function serve(own, link) {
  own.wasConnected = true;
  connection.value = link;
  phase.value = "connected";
  const stops = [
    ...link.voices.map(play),
    effect(() => link.update(tracks.value, view.value)),
    // The old server may be cut off from the cluster, and not know that the call has moved.
    effect(() => {
      const running = calls.get(own.key);
      if (running?.call.ringing.length && people.peek().length < 2) isUnanswered.value = true;
      if (running && running.id === own.id && running.call.number > (own.number ?? 0)) link.close();
    }),
  ];
  const reason = await link.ended;
  stops.forEach((stop) => stop());
  // A laptop that wakes up must not turn its microphone on in a call that its owner has long forgotten.
  own.givesUpAt = link.heardAt + GIVE_UP_MS;
  return reason;
}

/** Resolves with the reason of the end, or with "" if no connection has opened. @param {Stay} own @param {number} waitMs */
async function connect(own, waitMs) {
  const link = new Connection((notice) => stay === own && hear(notice));
  try {
    const fields = { call: own.id, resumes: own.number !== undefined, unreachable: own.unreachable };
    const [offer] = await Promise.all([link.offer(), lastOffer]);
    if (stay !== own) return "closed";
    const sent = sendOffer(own.key, { ...fields, offer });
    lastOffer = sent.catch(() => {});
    const { id, number, answer } = await sent;
    Object.assign(own, { id, number, unreachable: number });
    if (Date.now() > own.givesUpAt || !await link.accept(answer, waitMs)) return "";
    own.unreachable = undefined;
    if (stay === own) return await serve(own, link);
    return "closed";
  } finally {
    // A person who has left while the connection opened still says so, or the call would wait for them.
    if (stay !== own) link.tell({ hang_up: true });
    link.close(stay === own ? 0 : HANG_UP_MS);
  }
}

/** Whether a later attempt may succeed. @param {unknown} error */
const isPassing = (error) =>
  error instanceof ApiError &&
  (!error.status || error.status >= 500 || error.status === 429 ||
    ["calls_unavailable", "changed_meanwhile"].includes(error.code ?? ""));

/** @param {Stay} own */
async function keepConnected(own) {
  for (let failures = 0; stay === own && Date.now() < own.givesUpAt; failures += 1) {
    const reason = await connect(own, CONNECT_MS + 1_000 * Math.min(failures, 4)).catch((error) => {
      if (error instanceof ApiError && ENDINGS[error.code ?? ""]) return error.code ?? "";
      if (!isPassing(error)) throw error;
      if (own.number === undefined && failures >= FIRST_RETRIES_MAX) throw error;
      return "";
    });
    if (stay !== own) return;
    if (ENDINGS[reason]) return notify(ENDINGS[reason]);
    connection.value = null;
    speaking.value = [];
    slots.value = NO_SLOTS;
    if (own.wasConnected) phase.value = "reconnecting";
    if (reason) failures = -1;
    else await sleep(RETRY_MS * Math.min(1 + failures, 4));
  }
  if (stay === own) dropped.value = own;
}

/** Resolves when the page has left the call. It throws if the server refuses. @param {string} key @param {string} [id] */
export async function enter(key, id) {
  if (!("RTCPeerConnection" in window)) throw new Error(t("This browser has calls turned off. Use another one."));
  leave();
  /** @type {Stay} */
  const own = stay = { key, id, givesUpAt: Date.now() + GIVE_UP_MS, wasConnected: false };
  callHere.value = key;
  isCallNear.value = true;
  if ((calls.peek(key)?.call.people.filter((user) => user !== me()).length ?? 0) < TALKING_MIN) turnOn("microphone");
  try {
    await keepConnected(own);
  } finally {
    if (stay === own) {
      const given = dropped.peek();
      leave();
      dropped.value = given;
      loadCalls();
    }
  }
}

export function leave() {
  const link = connection.peek();
  link?.tell({ hang_up: true });
  link?.close(HANG_UP_MS);
  stay = null;
  turnAllOff();
  callHere.value = "";
  isStageOpen.value = false;
  phase.value = "connecting";
  connection.value = null;
  people.value = [];
  speaking.value = [];
  sharing.value = null;
  slots.value = NO_SLOTS;
  isUnanswered.value = false;
  dropped.value = null;
}

addEventListener("pagehide", leave);
