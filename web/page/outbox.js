// Pending messages. Each is saved before its first request, and retried with one idempotency key until it is answered. So nothing is
// lost when the gateway, the network or the tab dies, and nothing is stored twice.

import { newKey, read, write } from "./keep.js";

// The cluster keeps keys for 24 hours.
const AGE_MAX_MS = 20 * 3_600_000;
const WAITING_AFTER_MS = 1_000;
const PAUSE_MIN_MS = 500;
const PAUSE_MAX_MS = 10_000;

const NAME = "outbox";
const sleep = (ms) => new Promise((wake) => setTimeout(wake, ms));

export class Outbox {
  constructor(app) {
    this.app = app;
    this.entries = read(NAME, []).filter((entry) => entry.user === app.user);
    this.busy = new Set();
    for (const entry of this.entries) this.run(entry.channel);
  }

  of(channel) {
    return this.entries.filter((entry) => entry.channel === channel);
  }

  // Other tabs write to the same list.
  save(entry, isKept = true) {
    const others = read(NAME, []).filter((known) => known.id !== entry.id);
    const { id, key, channel, text, thread, broadcast, files, at, user, state, reason } = entry;
    write(NAME, isKept ? [...others, { id, key, channel, text, thread, broadcast, files, at, user, state, reason }] : others);
  }

  // A message has a channel and a text; it may have a thread and files.
  add(message) {
    const key = newKey();
    const entry = { ...message, id: key, key, at: Date.now(), user: this.app.user, state: "sending" };
    this.save(entry);
    this.entries.push(entry);
    this.app.outboxChanged(entry.channel);
    this.run(entry.channel);
  }

  // One after the other, so that the order stays. A failed one does not hold up the next.
  async run(channel) {
    if (this.busy.has(channel)) return;
    this.busy.add(channel);
    for (let entry; (entry = this.of(channel).find(({ state }) => state !== "failed")); ) await this.send(entry);
    this.busy.delete(channel);
  }

  change(entry, changes) {
    Object.assign(entry, changes);
    this.app.outboxChanged(entry.channel);
  }

  async send(entry) {
    const waits = setTimeout(() => this.wait(entry), WAITING_AFTER_MS);
    entry.begunAt = Date.now();
    for (let pause = PAUSE_MIN_MS; entry.state !== "failed"; pause = Math.min(2 * pause, PAUSE_MAX_MS)) {
      if (Date.now() - entry.at > AGE_MAX_MS) {
        this.fail(entry, "It is too old to be sent again safely. It may have been stored.");
        break;
      }
      const path = `/v1/channels/${encodeURIComponent(entry.channel)}/messages`;
      const { key, text, thread, broadcast, files } = entry; // JSON leaves out what is undefined.
      const answer = await this.app.server.ask("POST", path, { key, body: { text, thread, broadcast, files } }).catch(() => null);
      if (entry.state === "failed") break;
      if (answer?.status < 300) {
        clearTimeout(waits);
        this.remove(entry);
        this.app.stored(entry, answer.body.message, answer.copies);
        return;
      }
      if (answer?.body?.code === "aborted") {
        // It never took effect, and never will under this key.
        entry.key = newKey();
        this.save(entry);
        continue;
      }
      if (answer && answer.status < 500 && ![408, 429].includes(answer.status)) {
        this.fail(entry, answer.body?.detail ?? `The gateway refused it (${answer.status}).`);
        break;
      }
      this.wait(entry);
      await sleep(answer?.retryAfter ? answer.retryAfter * 1_000 : pause);
    }
    clearTimeout(waits);
  }

  async wait(entry) {
    if (entry.state !== "sending") return;
    this.change(entry, { state: "waiting", reason: "Waiting for the connection" });
    setTimeout(() => this.app.outboxChanged(entry.channel), PAUSE_MAX_MS); // Then there is a button to stop.
    const cluster = await this.app.server.askOverHttp("GET", "/v1/cluster").catch(() => null);
    const hasPrimary = cluster?.body.nodes?.some((node) => node.state === "primary");
    if (entry.state === "waiting" && cluster?.status === 200 && !hasPrimary) {
      this.change(entry, { reason: "Waiting for a new primary" });
    }
  }

  fail(entry, reason) {
    this.change(entry, { state: "failed", reason });
    this.save(entry);
  }

  stop(entry) {
    this.fail(entry, "It may have been stored.");
  }

  // Reuses the key, so a message that is already stored is not duplicated.
  again(entry) {
    this.change(entry, { state: "sending", reason: undefined });
    this.save(entry);
    this.run(entry.channel);
  }

  remove(entry) {
    this.entries = this.entries.filter((known) => known !== entry);
    this.save(entry, false);
    this.app.outboxChanged(entry.channel);
  }

  // The event of a user's own message can come before the answer. It belongs to the message that is under way with the same text.
  claim(message) {
    const first = this.of(message.channel).find(({ state }) => state !== "failed");
    const isIt = first?.text === message.text && first.thread === message.thread && first.user === message.user && first.begunAt && !first.claimed;
    if (isIt) first.claimed = message.id;
    return isIt;
  }
}
