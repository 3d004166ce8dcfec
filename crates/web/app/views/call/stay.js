// The connections of one stay in a call.
//
// One connection plays. When it ends, the stay makes a new one, and gives up 30 s after the last packet.
// When the call moves, the stay opens a second connection, sends on both, and still plays the old one.
// It switches when everybody has arrived at the new one, when the old one ends, or after 5 s.
// It then sends on the old one for 1 s more, for those who switch later.

import { ApiError } from "../../api/client.js";
import { effect, signal } from "../../lib/signal.js";
import { sleep } from "../../lib/time.js";
import { calls, RETURN_MS } from "../../store/calls.js";
import { Connection } from "./connection.js";
import { callDevices } from "./devices.js";
import { sendOffer } from "./offers.js";

const RETRY_MS = 300;
/** A busy server may miss a first offer. But a person should soon learn why a call cannot begin. */
const FIRST_RETRIES_MAX = 2;
/** A slow network gets more time at each attempt. */
const CONNECT_MS = 5_000;
const SWITCH_MS = 5_000;
const OVERLAP_MS = 1_000;
/** After these reasons and codes of the server, no offer can succeed. */
const FINAL = ["removed", "elsewhere", "call_elsewhere", "call_ended"];

/** A late offer would take the seat of a newer one. @type {Promise<unknown>} */
let lastOffer = Promise.resolve();

/** Whether a later attempt may succeed. @param {ApiError} error */
const isTransient = ({ status, code }) =>
  !status || status >= 500 || status === 429 || ["calls_unavailable", "changed_meanwhile"].includes(code ?? "");

/** Resolves when the condition on signals holds, or with the first of `limits`. @param {() => unknown} condition @param {Promise<unknown>[]} limits */
async function until(condition, limits) {
  let stop = () => {};
  const met = new Promise((resolve) => stop = effect(() => condition() && resolve(true)));
  await Promise.race([met, ...limits]);
  stop();
}

/** @param {Connection} next @param {Connection} old */
function hasEverybody(next, old) {
  const arrived = next.present.value?.people.map(({ user }) => user);
  return arrived && (old.present.value?.people ?? []).every(({ user }) => arrived.includes(user));
}

export class Stay {
  /** The connection that plays. */
  link = signal(/** @type {Connection | null} */ (null));
  /** Whether that connection is about to be replaced. */
  isMoving = signal(false);
  /** All open connections. @type {Set<Connection>} */
  #links = new Set();
  /** It is open, and waits for the switch. @type {Connection | null} */
  #next = null;
  /** The call's number in the last response. */
  #number = 0;
  /** @type {number | undefined} */
  #unreachable;
  #givesUpAt = Date.now() + RETURN_MS;
  #isOver = false;
  #resumes;
  #view;
  /** @type {(reason: string) => void} */
  #resolve = () => {};

  /**
   * @param {{ key: string, id?: string, client: string, resumes: boolean }} seat
   * @param {() => string} view the size of the cameras. It reads signals
   */
  constructor({ key, id, client, resumes }, view) {
    this.key = key;
    this.id = id;
    this.client = client;
    this.wasConnected = resumes;
    this.#resumes = resumes;
    this.#view = view;
  }

  /** Resolves with "left", "lost" or the server's final reason. It throws any other refusal. @returns {Promise<string>} */
  run() {
    return new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#keepConnected().catch(reject);
    });
  }

  /** @param {string} reason */
  end(reason = "left") {
    this.#isOver = true;
    for (const link of this.#links) link.hangUp();
    this.#resolve(reason);
  }

  /** Ends without a word to the server, so that the call waits for the web app. */
  part() {
    for (const link of this.#links) link.close();
    this.end();
  }

  #hasTime() {
    return Boolean(this.link.peek()) || Date.now() < this.#givesUpAt;
  }

  async #keepConnected() {
    let failures = 0;
    while (!this.#isOver && this.#hasTime()) {
      const link = await this.#attempt(failures);
      failures = link ? 0 : failures + 1;
      if (link) await this.#serve(link);
      else await sleep(RETRY_MS * Math.min(failures, 4));
    }
    this.end("lost");
  }

  /** Gives an open connection, or null. @param {number} failures */
  async #attempt(failures) {
    const link = new Connection();
    try {
      if (await this.#connect(link, CONNECT_MS + 1_000 * Math.min(failures, 4))) return link;
      link.close();
    } catch (error) {
      link.close();
      if (!(error instanceof ApiError)) throw error;
      if (error.code && FINAL.includes(error.code)) this.end(error.code);
      else if (!isTransient(error) || (!this.#resumes && failures >= FIRST_RETRIES_MAX)) throw error;
    }
    return null;
  }

  /** Resolves with whether the connection has opened. @param {Connection} link @param {number} waitMs */
  async #connect(link, waitMs) {
    const [offer] = await Promise.all([link.offer(), lastOffer]);
    if (this.#isOver) return false;

    const fields = { call: this.id, client: this.client, resumes: this.#resumes, unreachable: this.#unreachable };
    const sent = sendOffer(this.key, { ...fields, offer });
    lastOffer = sent.catch(() => {});
    const response = await sent;
    this.id = response.id;
    this.#number = response.number;
    this.#resumes = true;

    const isOpen = this.#hasTime() && await link.accept(response, waitMs);
    this.#unreachable = isOpen ? undefined : response.number;
    return isOpen;
  }

  /** Resolves when the stay needs another connection. @param {Connection} link */
  async #serve(link) {
    // A person who has left while the connection opened still says so, or the call would wait for them.
    if (this.#isOver) return link.hangUp();

    const old = this.link.peek();
    this.wasConnected = true;
    this.#next = link;
    if (!old) this.#switch();
    this.#sendOn(link);

    if (old) await until(() => hasEverybody(link, old), [old.ended, link.ended, sleep(SWITCH_MS)]);
    if (this.#next) this.#switch();

    // The old server may be cut off from the cluster, and not know that the call has moved.
    await until(() => this.#hasMoved(), [link.ended]);
    this.isMoving.value = true;
  }

  #hasMoved() {
    const running = calls.get(this.key);
    return running && running.id === this.id && running.call.number > this.#number;
  }

  /** Without a next connection, nothing plays. */
  #switch() {
    const old = this.link.peek();
    this.link.value = this.#next;
    this.isMoving.value = false;
    this.#next = null;
    if (old) setTimeout(() => old.hangUp(), OVERLAP_MS);
  }

  /** Keeps a connection in step with the devices, until it ends. @param {Connection} link */
  async #sendOn(link) {
    const stop = effect(() => link.update(callDevices.sent(), this.link.value === link ? this.#view() : "none"));
    this.#links.add(link);
    const reason = await link.ended;
    stop();
    link.close();
    this.#links.delete(link);

    if (FINAL.includes(reason)) return this.end(reason);
    if (this.#next === link) this.#next = null;
    if (this.#isOver || this.link.peek() !== link) return;

    // A laptop that wakes up must not turn its microphone on in a call that its owner has long forgotten.
    this.#givesUpAt = link.heardAt + RETURN_MS;
    this.#switch();
  }
}
