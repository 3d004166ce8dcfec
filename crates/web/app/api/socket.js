// The connection to the gateway: one web socket for events and requests. After a break, it goes on from the last
// position. Some proxies do not pass on web sockets: then the events come as a stream, and requests go over HTTP.

import { t } from "../lib/language.js";
import { askOverHttp, machine, repeatRequests, TIMEOUT_MS, withQuery } from "./client.js";
import { Pacer } from "./pacer.js";
import { endPauses, isTransient } from "./retry.js";
import { Silence } from "./silence.js";
/** @import { ApiResponse, Options } from "./client.js" */
/** @import { Event } from "./types.js" */

const CHECK_EVERY_MS = 250;
/** A line that has not opened after this time counts as lost. */
const OPEN_MS = 1_000;
const OUTAGE_AFTER_MS = 2_000;
const PAUSE_FIRST_MS = 100;
const PAUSE_MIN_MS = 500;
const PAUSE_MAX_MS = 10_000;
/** These have no position. */
const SIGNALS = [
  "typing",
  "presence",
  "present",
  "ephemeral",
  "ephemeral_deleted",
  "view",
  "apps_changed",
  "agent_status",
];
/** These endpoints carry bytes or set cookies. */
const HTTP_ONLY = /^\/v1\/(session|password|files|pictures|me\/picture|channels\/[^/]+\/files)\b/;

/** @typedef {{ state: "live" | "connecting" | "offline", isDown: boolean, isJoined?: boolean }} Status */
/**
 * @typedef {object} Listener
 * @property {(event: Event) => void} event
 * @property {(signal: any) => void} signal
 * @property {() => void} reset Events may be missing, so all data may be stale.
 * @property {(key: string) => void} gap Events of this channel may be missing, unless the user has joined it.
 * @property {(status: Status) => void} status
 * @property {(hello: { page?: string, user?: string | null }) => void} hello
 * @property {() => void} settingRefused A busy gateway has refused a setting.
 * @property {() => void} signedOut
 */

export class Socket {
  /** Only if the machines have names. @type {import("./failover.js").Failover | null} */
  failover = null;
  /** @type {WebSocket | EventSource | null} */
  #line = null;
  /** @type {Map<number, (response: ApiResponse | null) => void>} */
  #asked = new Map();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #on;
  #client;
  #position = "";
  #lastRequest = 0;
  #failures = 0;
  #silence = new Silence();
  #wasSilent = false;
  #pacer = new Pacer((event) => this.#on.event(event));
  #lostAt = Date.now();
  #isLive = false;
  #isReachable = true;
  #hadSocket = false;
  #hadStream = false;
  #wantsStream = false;
  /** The channels to follow beside the user's own. Null for all. @type {string[] | null} */
  #channels;
  /** Those that the gateway knows. @type {string[] | null} */
  #followed = null;
  /** The settings that this gateway takes. @type {string[]} */
  #takes = [];
  /** @type {Set<Promise<ApiResponse>>} */
  #answers = new Set();

  /** @param {Listener} on @param {{ client: string, position: string, channels: string[] | null }} start */
  constructor(on, { client, position, channels }) {
    this.#position = position;
    this.#channels = channels;
    this.#client = client;
    this.#on = on;
    setInterval(() => this.#check(), CHECK_EVERY_MS);
    addEventListener("online", () => this.connectNow());
    this.#connect();
  }

  connectNow() {
    this.#failures = 0;
    this.#end(this.#line);
    this.#connect();
  }

  /** A later read of these channels leaves no gap before their events. @param {string[]} channels */
  follow(channels) {
    this.#channels &&= channels;
    if (!this.#isLive || !this.#followed || channels.join() === this.#followed.join()) return;
    if (this.#line instanceof WebSocket) this.#line.send(JSON.stringify({ follow: this.#followed = channels }));
    else if (this.#unfollowed().length) {
      this.#line?.close();
      this.#wantsStream = true;
      this.#connect();
    }
  }

  /** Sends a setting, which lasts as long as this line. Gives whether the line takes it. @param {"people" | "presence"} name @param {unknown} value */
  configure(name, value) {
    if (!this.#isLive || !(this.#line instanceof WebSocket) || !this.#takes.includes(name)) return false;
    this.#line.send(JSON.stringify({ [name]: value }));
    return true;
  }

  /** Resolves when the requests that are under way have ended. */
  answers() {
    return Promise.allSettled(this.#answers);
  }

  #unfollowed() {
    return this.#channels?.filter((key) => this.#followed && !this.#followed.includes(key)) ?? [];
  }

  /**
   * Sends a request, unless it must go over HTTP. It rejects if no response comes.
   * @param {string} method @param {string} path @param {Options} options
   * @returns {Promise<ApiResponse> | undefined}
   */
  carry(method, path, { key, body }) {
    if (!this.#isLive || !(this.#line instanceof WebSocket) || body instanceof Blob || HTTP_ONLY.test(path)) return;
    const n = ++this.#lastRequest;
    this.#line.send(JSON.stringify({ n, method, path, key, body }));
    /** @type {Promise<ApiResponse>} */
    const answered = new Promise((resolve, reject) => {
      const late = setTimeout(() => this.#asked.get(n)?.(null), TIMEOUT_MS);
      this.#asked.set(n, (response) => {
        clearTimeout(late);
        this.#asked.delete(n);
        this.#answers.delete(answered);
        if (response) resolve(response);
        else reject(new Error(t("The server is unreachable.")));
      });
    });
    this.#answers.add(answered);
    return answered;
  }

  #connect() {
    clearTimeout(this.#timer);
    this.#followed = this.#channels;
    const query = withQuery("", { after: this.#position, signals: this.#client }) +
      (this.#followed ? ["&joined=true", ...this.#followed].join("&channel=") : "");
    const origin = machine.peek() || location.origin;
    const line = this.#wantsStream
      ? new EventSource(`${origin}/v1/events${query}`, { withCredentials: true })
      : new WebSocket(`${origin.replace("http", "ws")}/v1/socket${query}`);
    const hear = (/** @type {unknown} */ frame) => this.#line === line && this.#hear(frame);
    this.#line = line;
    this.#silence.hear(Date.now());
    line.onmessage = (/** @type {MessageEvent} */ { data }) => hear(JSON.parse(data));
    if (this.#wantsStream) line.onopen = () => hear({ type: "hello" });
    // A stream would connect again by itself, and not say so.
    for (const end of ["close", "error"]) line.addEventListener(end, () => this.#end(line));
  }

  /** @param {WebSocket | EventSource | null} line */
  #end(line) {
    if (!line || this.#line !== line) return;
    this.#line = null;
    line.close();
    machine.value = "";
    if (this.#isLive) this.#lostAt = Date.now();
    this.#isLive = this.#wantsStream = false;
    for (const response of [...this.#asked.values()]) response(null);
    this.#failures += 1;
    const isFirst = this.#failures === 1;
    const pause = isFirst ? PAUSE_FIRST_MS : Math.min(PAUSE_MAX_MS, PAUSE_MIN_MS * 2 ** (this.#failures - 2));
    this.#timer = setTimeout(() => this.#connect(), pause * (0.5 + Math.random() / 2));
    if (!isFirst) this.#findOut();
  }

  /** Goes on at another machine, until that line ends. @param {string} origin */
  move(origin) {
    this.#failures = 0;
    this.#end(this.#line);
    machine.value = origin;
    this.#wantsStream = this.#hadStream && !this.#hadSocket;
    this.#wasSilent = true;
    this.#connect();
  }

  /** A browser does not say why a socket was refused. */
  async #findOut() {
    const response = await askOverHttp("GET", "/v1/cluster?recent=true").catch(() => null);
    if (this.#isLive) return;
    this.#isReachable = response !== null && ![502, 504].includes(response.status);
    if (!response || !this.#isReachable) return;
    if (response.status === 401) return this.#on.signedOut();
    this.#wantsStream = !this.#hadSocket;
  }

  /** @param {WebSocket | EventSource} line @param {number} now */
  #checkSilence(line, now) {
    const mayProbe = this.#isLive && line instanceof WebSocket && (!document.hidden || this.#asked.size > 0);
    const next = this.#silence.check(now, mayProbe);
    // Its response needs no handler, because any message is a sign of life.
    if (next === "probe" && line instanceof WebSocket) {
      line.send(JSON.stringify({ n: ++this.#lastRequest, path: "/healthz" }));
    }
    if (next !== "end") return;
    const end = () => {
      this.#wasSilent = true;
      this.#end(line);
    };
    // Scripts cannot see the keep-alives of a stream.
    if (line instanceof WebSocket) end();
    else askOverHttp("GET", "/healthz").catch(end);
  }

  /** Is the line silent, and does the user have to know? */
  #check() {
    const now = Date.now();
    if (this.#line) this.#checkSilence(this.#line, now);
    const isLost = this.#wasSilent || now - this.#lostAt > OPEN_MS;
    this.failover?.check(now, this.#isLive ? "live" : isLost ? "lost" : "opening");
    if (this.#isLive || now - this.#lostAt < OUTAGE_AFTER_MS) return;
    this.#on.status({ state: this.#isReachable ? "connecting" : "offline", isDown: true });
  }

  /** @param {any} hello */
  #greet(hello) {
    const isNew = !this.#position;
    this.#position ||= hello.position ?? "";
    this.#hadSocket ||= this.#line instanceof WebSocket;
    this.#hadStream ||= this.#line instanceof EventSource;
    this.#isLive = this.#isReachable = true;
    this.#failures = 0;
    this.#takes = hello.takes ?? [];
    const missed = this.#unfollowed();
    this.follow(this.#channels ?? []);
    missed.forEach(this.#on.gap);
    this.#on.hello(hello);
    this.#on.status({ state: "live", isDown: false, isJoined: Boolean(this.#followed) });
    // Events begin only now, so data that was read before may be stale.
    if (isNew) this.#on.reset();
    if (this.#wasSilent) repeatRequests();
    this.#wasSilent = false;
    endPauses();
  }

  /** @param {any} frame */
  #hear(frame) {
    this.#silence.hear(Date.now());
    if (frame.type === "message_posted") {
      this.#position = frame.id;
      return this.#pacer.add(frame);
    }
    // Nothing may overtake the messages that wait.
    this.#pacer.flush();
    if (frame.type === "answer" && !frame.n && isTransient(frame)) this.#on.settingRefused();
    else if (frame.type === "answer") this.#asked.get(frame.n)?.({ body: {}, ...frame, retryAfter: frame.retry_after });
    else if (frame.type === "hello") this.#greet(frame);
    else if (frame.type === "signed_out") this.#on.signedOut();
    else if (SIGNALS.includes(frame.type)) this.#on.signal(frame);
    else if (frame.type === "position" || frame.type === "reset") {
      this.#position = frame.position;
      if (frame.type === "reset") this.#on.reset();
    } else if (frame.type !== "stopping") {
      this.#position = frame.id;
      this.#on.event(frame);
    }
  }
}
