// The state of the connection, and what the page knows of the cluster.

import { ask } from "../api/client.js";
import { signal } from "../lib/signal.js";
import { isAdmin, isGuest, session } from "./session.js";
/** @import { Status } from "../api/socket.js" */
/** @import { Cluster, Gateway } from "../api/types.js" */

const WATCH_EVERY_MS = 30_000;
/** Those who do not see the cluster's health need only its machines, which seldom change. */
const MACHINES_EVERY_MS = 600_000;

let loadedAt = 0;

export const connection = signal(/** @type {Status} */ ({ state: "connecting", isTroubled: false, hasEvents: true }));
/** Whether the gateway has a newer version of the page. */
export const isPageOld = signal(false);
export const gateways = signal(/** @type {Gateway[]} */ ([]));
/** Null until the gateway has told it. */
export const cluster = signal(/** @type {Cluster | null} */ (null));
/** Counts the times that events were missed. A view with a list of its own reads it again then. */
export const resets = signal(0);

/** @param {Cluster} next */
export function hearCluster(next) {
  gateways.value = next.gateways ?? [];
  cluster.value = next;
  loadedAt = Date.now();
}

export async function loadCluster() {
  if (isGuest()) return;
  const answer = await ask("GET", "/v1/cluster?recent=true").catch(() => null);
  if (answer?.body.nodes) hearCluster(answer.body);
}

/** Members could not mend anything. */
export const seesHealth = () => isAdmin() || session.value?.cluster === "open";

export function keepCluster() {
  const isDue = () => seesHealth() || Date.now() - loadedAt > MACHINES_EVERY_MS;
  setInterval(() => !document.hidden && connection.peek().state === "live" && isDue() && loadCluster(), WATCH_EVERY_MS);
}
