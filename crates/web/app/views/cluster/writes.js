// Test writes: one message a second, and a bar for the duration of each.

import { ApiError, ask } from "../../api/client.js";
import { isTransient, newKey, sendWithRetries } from "../../api/retry.js";
import { h } from "../../lib/dom.js";
import { plural, showNumber, t } from "../../lib/language.js";
import { signal } from "../../lib/signal.js";
import { sleep } from "../../lib/time.js";

/** @typedef {{ ms: number, copies?: number, isDone: boolean }} Write */

const CHANNEL = "/v1/channels/%23cluster-test";
const WRITES_MAX = 60;
const EVERY_MS = 1_000;
const RETRY_MS = 250;
const BAR_MS_MAX = 1_000;

export class TestWrites {
  /** The writes of the last run. */
  all = signal(/** @type {Write[]} */ ([]));
  isRunning = signal(false);
  refusal = signal("");
  #run = new AbortController();
  #timer = 0;

  /** @param {() => void} onWrite */
  start(onWrite) {
    this.close();
    this.#run = new AbortController();
    this.all.value = [];
    this.refusal.value = "";
    this.isRunning.value = true;
    const next = () => {
      onWrite();
      this.#write(this.#run.signal);
      if (this.all.peek().length >= WRITES_MAX) this.stop();
    };
    this.#timer = setInterval(next, EVERY_MS);
    next();
  }

  /** The writes that are under way go on. */
  stop() {
    clearInterval(this.#timer);
    this.isRunning.value = false;
  }

  close() {
    this.stop();
    this.#run.abort();
  }

  /** @param {AbortSignal} signal */
  async #write(signal) {
    const index = this.all.peek().length;
    const begun = performance.now();
    const body = { text: t("Test write at {time}", { time: new Date().toISOString() }) };
    this.all.value = [...this.all.peek(), { ms: 0, isDone: false }];
    const post = async (/** @type {string} */ key) => {
      const response = signal.aborted
        ? null
        : await ask("POST", `${CHANNEL}/messages`, { key, body }).catch(() => null);
      if (signal.aborted) return null;
      const isDone = response !== null && response.status < 300;
      this.all.value = this.all.peek().with(index, { ms: performance.now() - begun, copies: response?.copies, isDone });
      return response;
    };
    // A short, fixed delay keeps the back-off out of the measured duration.
    /** @type {Parameters<typeof sendWithRetries>[1]} */
    const retries = {
      key: newKey(),
      shouldRetry: (one) => !signal.aborted && isTransient(one),
      wait: () => sleep(RETRY_MS),
    };

    let response = await sendWithRetries(post, retries);
    if (response?.body.code === "channel_not_found") {
      await ask("PUT", CHANNEL, { key: newKey() }).catch(() => null);
      await sleep(RETRY_MS);
      response = await sendWithRetries(post, retries);
    }
    if (!response || response.status < 300) return;

    this.refusal.value = new ApiError(response).message;
    this.close();
  }
}

/** @param {number} ms */
export function showMs(ms) {
  const digits = ms < 10 ? 1 : 0;
  const options = { minimumFractionDigits: digits, maximumFractionDigits: digits, useGrouping: false };
  return t("{ms} ms", { ms: showNumber(ms, options) });
}

/** The durations of the stored writes, the shortest first. @param {Write[]} all */
export const durations = (all) => all.filter(({ isDone }) => isDone).map(({ ms }) => ms).sort((a, b) => a - b);

/** @param {{ writes: TestWrites }} props */
export function WriteBars({ writes }) {
  const all = writes.all.value;
  if (!all.length) return null;
  const stored = durations(all);
  const slowest = stored.length
    ? ` ${t("The slowest took {duration}.", { duration: showMs(stored[stored.length - 1]) })}`
    : "";
  const bars = all.map(({ ms, copies, isDone }) =>
    h("span", {
      class: isDone ? null : "under-way",
      // The root keeps the bars of a few milliseconds visible beside that of a failover.
      style: { height: `${4 + 60 * Math.sqrt(Math.min(ms, BAR_MS_MAX) / BAR_MS_MAX)}px` },
      title: showMs(ms),
      "data-testid": "write",
      ...(isDone && { "data-ms": Math.round(ms), "data-copies": copies }),
    })
  );
  return h(
    "section",
    { class: "box test-writes" },
    h("h2", null, t("Test writes")),
    h(
      "p",
      { class: "meta" },
      plural(
        stored.length,
        "One message a second to {channel}. {count} of {all} are stored.",
        "One message a second to {channel}. {count} of {all} are stored.",
        { channel: "#cluster-test", all: all.length },
      ) + slowest,
    ),
    writes.refusal.value && h("p", { class: "error-note", role: "alert" }, writes.refusal.value),
    h("div", { class: "bars", role: "img", "aria-label": t("Durations of test writes") }, bars),
  );
}
