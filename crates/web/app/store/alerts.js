// The rings of the user, the numbers of open alerts, and the actions on an alert. It is no part of the first load.
//
// The web app gets the events of an alert only for the channels that it follows, so it also polls.
// Rings do not depend on that: `rings_changed` always reaches their person.
//
// For channels that the user has not joined, the count in the sidebar can lag by 5 minutes, and the Alerts screen by 30
// s.

import { getOrNull, request, withQuery } from "../api/client.js";
import { signal } from "../lib/signal.js";
import { sleep } from "../lib/time.js";
import { coalesced } from "./batch.js";
import { resets } from "./connection.js";
import { onEvent } from "./events.js";
import { peekMessage, reread } from "./messages.js";
import { loadOnCall } from "./on-call.js";
/** @import { Alert, AlertRings } from "../api/types.js" */

const STORM_PAUSE_MS = 1_000;
const RINGING_POLL_MS = 15_000;
const POLL_MS = 5 * 60_000;

export const ownRings = signal(/** @type {AlertRings} */ ({ rings: [], count: 0 }));
export const alertCounts = signal({ open: 0, firing: 0 });
/** Rises when a list of alerts may be outdated. */
export const alertChanges = signal(0);

/** The first call runs at once, and later ones at most once a second. @param {() => Promise<unknown>} load */
export const paced = (load) => coalesced(() => Promise.all([load(), sleep(STORM_PAUSE_MS)]));

const loadRings = coalesced(async () => {
  ownRings.value = await getOrNull("/v1/me/rings") ?? ownRings.peek();
});

export const reloadAlerts = coalesced(async () => {
  alertChanges.value = alertChanges.peek() + 1;
  const list = await getOrNull("/v1/alerts?limit=1");
  if (list) alertCounts.value = { open: list.open, firing: list.firing };
});

const loadRingsSoon = paced(loadRings);
const reloadAlertsSoon = paced(reloadAlerts);
const loadTeamsSoon = paced(loadOnCall);

function loadAll() {
  loadRingsSoon();
  reloadAlertsSoon();
  loadTeamsSoon();
}

/** @param {import("./events.js").Heard} event */
function hear({ type, message }) {
  if (type === "rings_changed") loadAll();
  else if (type === "on_call_changed" || type === "group_changed") loadTeamsSoon();
  else if (type === "alert_changed" || (type === "message_posted" && message?.alert)) {
    reloadAlertsSoon();
    if (ownRings.peek().rings.some(({ id }) => id === message?.id)) loadRingsSoon();
  }
}

/** Keeps rings, counts and teams current. Returns the function that ends it. */
export function followAlerts() {
  const ends = [onEvent(hear), resets.subscribe(loadAll)];
  const timers = [
    setInterval(loadAll, POLL_MS),
    setInterval(() => ownRings.peek().count && loadRingsSoon(), RINGING_POLL_MS),
  ];
  loadAll();

  return () => {
    ends.forEach((end) => end());
    timers.forEach((timer) => clearInterval(timer));
    ownRings.value = { rings: [], count: 0 };
  };
}

/** @typedef {"acknowledge" | "snooze" | "resolve" | "escalate"} Act */

/**
 * Nothing is shown before the response: a person must not take a lost acknowledgement for a stored one.
 * @param {Alert} alert @param {Act} act @param {number} [seconds] of a snooze @returns {Promise<Alert>}
 */
export async function actOn({ id, turn, revision }, act, seconds) {
  const after = act === "escalate"
    ? await request("POST", `/v1/alerts/${id}/escalate`, { turn })
    : await request("POST", withQuery(`/v1/alerts/${id}/${act}`, { page: "true", revision }), seconds && { seconds });

  await Promise.all([loadRings(), reloadAlerts(), peekMessage(id) && reread(id)]);
  return after;
}

/**
 * Answers the alerts that a list or a ring has counted.
 * @template {string} Path @param {import("../api/routes.js").KnownPath<"POST", Path>} path
 */
export async function answerAll(path) {
  await request("POST", path);
  await Promise.all([loadRings(), reloadAlerts()]);
}

/** @param {string} id */
export async function answerTest(id) {
  await request("POST", `/v1/me/rings/${id}/answer`);
  await loadRings();
}
