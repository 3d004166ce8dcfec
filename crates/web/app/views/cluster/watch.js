// Asks the gateway for the state of the cluster while the screen is visible. This needs no primary and no socket.

import { askOverHttp, explain } from "../../api/client.js";
import { t } from "../../lib/language.js";
import { signal } from "../../lib/signal.js";
import { sleep } from "../../lib/time.js";
import { hearCluster } from "../../store/connection.js";
/** @import { Cluster, ViewChange } from "../../api/types.js" */

const POLL_MS = 500;
const CHANGES = 100;

export class Watch {
  /** The last response. */
  cluster = signal(/** @type {Cluster | null} */ (null));
  /** Why the last response is outdated, or an empty text. */
  error = signal("");
  /** The newest first. */
  changes = signal(/** @type {ViewChange[]} */ ([]));
  /** The view change that is replayed. `run` counts the replays. */
  played = signal({ view: 0, run: 0 });

  /** @param {number} view */
  play(view) {
    this.played.value = { view, run: this.played.peek().run + 1 };
  }

  /** @param {AbortSignal} signal */
  async run(signal) {
    for (; !signal.aborted; await sleep(POLL_MS)) {
      if (document.visibilityState !== "visible") continue;
      const response = await askOverHttp("GET", "/v1/cluster", { signal }).catch(() => null);
      if (signal.aborted) return;
      const reason = response && explain(response.body);
      const refusal = reason ? t("This gateway refuses: {reason}", { reason }) : t("This gateway is not responding.");
      this.error.value = response?.status === 200 ? "" : refusal;
      if (response?.status !== 200) continue;
      this.cluster.value = response.body;
      hearCluster(response.body);
      await this.#loadChanges(response.body.view?.number ?? 0, signal);
    }
  }

  /** A record can come later than its view, and its times later still. @param {number} view @param {AbortSignal} signal */
  async #loadChanges(view, signal) {
    const [known] = this.changes.peek();
    if (known?.view === view && known.phases) return;
    const response = await askOverHttp("GET", `/v1/cluster/changes?limit=${CHANGES}`, { signal }).catch(() => null);
    if (response?.status !== 200) return;
    const [newest] = this.changes.value = response.body.changes;
    if (known && newest?.view > known.view) this.play(newest.view);
  }
}
