// The health in the sidebar. Only admins may see the problems of backups, mail and apps, so these need a request of their own.

import { ask } from "../../api/client.js";
import { signal } from "../../lib/signal.js";
import { isAdmin } from "../../store/session.js";
import { health as ofCluster } from "../cluster/health.js";
/** @import { Cluster, ClusterProblem } from "../../api/types.js" */

const problems = signal(/** @type {ClusterProblem[]} */ ([]));
/** The technical details bring a new state of the cluster twice a second. */
const PAUSE_MS = 5_000;
/** @type {Cluster | undefined} */
let askedFor;
let pause = 0;
let isBusy = false;

/** Takes a fresh list of problems. The next request waits, so an open screen that brings its own list causes none. @param {ClusterProblem[]} all */
export function take(all) {
  problems.value = all.filter(({ kind }) => kind !== "no_backup");
  isBusy = true;
  clearTimeout(pause);
  pause = setTimeout(() => {
    isBusy = false;
    problems.value = [...problems.peek()]; // Its readers call `health` again, perhaps with a newer state.
  }, PAUSE_MS);
}

async function load() {
  isBusy = true;
  const response = await ask("GET", "/v1/machines").catch(() => null);
  take(response?.body.problems ?? []);
}

/** Asks for the problems when the cluster has a new state. @param {Cluster} cluster */
export function health(cluster) {
  if (askedFor !== cluster && !isBusy && isAdmin()) {
    askedFor = cluster;
    load();
  }
  return ofCluster({ ...cluster, problems: [...cluster.problems ?? [], ...problems.value] });
}
