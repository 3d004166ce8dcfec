// The state of the connection, and what the web app knows of the cluster.
// Only those who see the cluster's health poll it. Other pages read it when they need it.

import { ask } from "../api/client.js";
import { signal } from "../lib/signal.js";
import { isAdmin, isGuest, session } from "./session.js";
/** @import { Socket, Status } from "../api/socket.js" */
/** @import { Cluster, Gateway } from "../api/types.js" */

const WATCH_EVERY_MS = 30_000;
/** Those who do not see the cluster's health need only its machines, which seldom change. */
const GATEWAYS_AGE_MAX_MS = 7 * 86_400_000;
const NODES_AGE_MAX_MS = 600_000;
/** A gateway may respond with a state of this age. */
const CLUSTER_AGE_MS = 2_000;

let askedAt = 0;

/** Null until the web app connects. */
export const socket = signal(/** @type {Socket | null} */ (null));
export const connection = signal(/** @type {Status} */ ({ state: "connecting", isDown: false }));
/** Whether the gateway has a newer version of the web app. */
export const isPageOld = signal(false);
export const gateways = signal(/** @type {Gateway[]} */ ([]));
/** When `gateways` was read. */
export const gatewaysAt = signal(0);
/** Null until the gateway has sent it. */
export const cluster = signal(/** @type {Cluster | null} */ (null));
/** Counts the times that events were missed. A view with a list of its own reads it again then. */
export const resets = signal(0);

/** @param {Cluster} next */
export function hearCluster(next) {
  gateways.value = next.gateways ?? [];
  cluster.value = next;
  gatewaysAt.value = Date.now();
}

export async function loadCluster() {
  if (isGuest()) return;
  askedAt = Date.now();
  const response = await ask("GET", "/v1/cluster?recent=true").catch(() => null);
  if (response?.body.nodes) hearCluster(response.body);
}

/** Members could not mend anything. */
export const seesHealth = () => isAdmin() || session.value?.cluster === "open";

/** Whether a tab that has just connected reads the cluster. @param {boolean} isStart */
export const needsCluster = (isStart) =>
  seesHealth() || (isStart && Date.now() - gatewaysAt.peek() > GATEWAYS_AGE_MAX_MS);

/** The number of data nodes, or 0 while the server is asked. */
export function countNodes() {
  if (Date.now() - askedAt > NODES_AGE_MAX_MS) loadCluster();
  return cluster.value?.nodes.length ?? 0;
}

/** Whether the cluster had several replicas after this time. Each replica has all earlier messages. @param {number} at */
export const hasReplicasSince = (at) =>
  gatewaysAt.value > at + CLUSTER_AGE_MS && (cluster.value?.view?.replicas.length ?? 0) > 1;

export function watchHealth() {
  const watch = () => {
    if (seesHealth() && !document.hidden && connection.peek().state === "live") loadCluster();
  };
  setInterval(watch, WATCH_EVERY_MS);
  // A member has become an admin.
  session.subscribe(() => cluster.peek() || watch());
}
