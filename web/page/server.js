// The connection to the gateway: one web socket for events and requests. While there is none, requests go over plain HTTP, and events are
// caught up from the last position. Some proxies do not pass on web sockets: then the events come as a stream over HTTP, too.

const SILENCE_MS = 12_000;
const ANSWER_MS = 20_000;
const BAR_AFTER_MS = 2_000;
const PAUSE_MIN_MS = 500;
const PAUSE_MAX_MS = 10_000;
const POLL_MS = 5_000;

/**
 * The JSON of an answer. Every refusal of Lockstep has a `code` and a `detail`, so any other one comes from a proxy.
 * @param {number} status
 * @param {string} text
 * @returns {object}
 */
export function bodyOf(status, text) {
  let body = {};
  try {
    body = JSON.parse(text) ?? {};
  } catch {
    // The answer is empty, or the page of a proxy.
  }
  if (status < 400 || status >= 500 || (body.code && body.detail)) return body;
  const advice = status === 413 ? "It is too large for the proxy: ask your admin to raise the limit." : "Ask your admin.";
  return { detail: `A proxy in front of Lockstep refused it (${status}). ${advice}` };
}

export class Server {
  // `on` has one function for each kind of news: event, reset, state, poll, hello, signedOut.
  constructor(user, on) {
    this.user = user;
    this.on = on;
    this.position = null;
    this.asked = new Map();
    this.last = 0;
    this.failures = 0;
    this.state = "connecting";
    setInterval(() => this.check(), 1_000);
    addEventListener("online", () => this.connectNow());
    this.connect();
  }

  connect() {
    clearTimeout(this.timer);
    const scheme = location.protocol === "https:" ? "wss:" : "ws:";
    const after = this.position ? `?after=${this.position}` : "";
    const socket = this.isStream ? new EventSource(`/v1/events${after}`) : new WebSocket(`${scheme}//${location.host}/v1/socket${after}`);
    this.socket = socket;
    this.heardAt = Date.now();
    const hear = (news) => this.socket === socket && this.hear(news);
    socket.addEventListener("message", ({ data }) => hear(JSON.parse(data)));
    if (this.isStream) socket.addEventListener("open", () => hear({ type: "hello" }));
    // A stream would connect again by itself, and not say so.
    for (const end of ["close", "error"]) socket.addEventListener(end, () => this.end(socket));
  }

  end(socket) {
    socket?.close();
    this.lost(socket);
  }

  connectNow() {
    this.failures = 0;
    this.end(this.socket);
    this.connect();
  }

  get takesRequests() {
    return this.state === "live" && this.socket instanceof WebSocket;
  }

  lost(socket) {
    if (this.socket !== socket || !socket) return;
    this.socket = null;
    this.isStream = false;
    for (const { reject } of this.asked.values()) reject(new Error("connection lost"));
    this.asked.clear();
    this.failures += 1;
    const was = this.state;
    if (was === "live") {
      this.state = "connecting";
      this.lostAt = Date.now();
    }
    this.lostAt ??= Date.now();
    const pause = this.failures === 1 ? 100 : Math.min(PAUSE_MAX_MS, PAUSE_MIN_MS * 2 ** (this.failures - 2));
    this.timer = setTimeout(() => this.connect(), pause * (0.5 + Math.random() / 2));
    if (this.failures > 1) this.findOut();
  }

  // A browser does not say why a socket was refused.
  async findOut() {
    try {
      const { status, body } = await this.askOverHttp("GET", "/v1/cluster");
      if (status === 401) return this.on.signedOut();
      this.hasEvents = !(status === 200 && body.version !== null && body.version < 9);
      if (!this.hasEvents && Date.now() - (this.polledAt ?? 0) > POLL_MS) {
        this.polledAt = Date.now();
        this.on.poll();
      }
      this.isReachable = true;
      this.isStream = this.hasEvents && !this.hadSocket && this.state !== "live";
    } catch {
      this.isReachable = false;
    }
  }

  // Once a second: is the connection silent, and does the bar have to say so?
  check() {
    if (this.socket && Date.now() - this.heardAt > SILENCE_MS) {
      const silent = this.socket;
      this.heardAt = Date.now();
      // Scripts cannot see the keep-alives of a stream.
      if (silent instanceof WebSocket) this.end(silent);
      else this.askOverHttp("GET", "/healthz").catch(() => this.end(silent));
    }
    if (this.state !== "live" && Date.now() - (this.lostAt ?? this.heardAt) > BAR_AFTER_MS) {
      const state = this.isReachable === false ? "offline" : "connecting";
      if (state !== this.state || !this.isBarShown) {
        this.state = state;
        this.isBarShown = true;
        this.on.state(state);
      }
    }
  }

  hear(news) {
    this.heardAt = Date.now();
    if (news.type === "answer") {
      const waiting = this.asked.get(news.n);
      this.asked.delete(news.n);
      waiting?.resolve({ ...news, retryAfter: news.retry_after });
      return;
    }
    if (news.type === "hello") {
      const isNew = !this.position;
      this.position ??= news.position;
      this.hadSocket ||= this.socket instanceof WebSocket;
      Object.assign(this, { state: "live", failures: 0, lostAt: undefined, isBarShown: false, hasEvents: true, isReachable: true });
      this.on.hello(news);
      this.on.state("live");
      // Data that was loaded earlier may be stale.
      if (isNew) this.on.reset();
    } else if (news.type === "position") {
      this.position = news.position;
    } else if (news.type === "reset") {
      this.position = news.position;
      this.on.reset();
    } else if (news.type === "signed_out") {
      this.on.signedOut();
    } else if (news.type !== "stopping") {
      this.position = news.id;
      this.on.event(news);
    }
  }

  // Sends a request once. Rejects when there is no answer: a write may then have taken effect.
  ask(method, path, { key, body } = {}) {
    if (!this.takesRequests) return this.askOverHttp(method, path, { key, body });
    this.last += 1;
    const n = this.last;
    this.socket.send(JSON.stringify({ n, method, path, key, body }));
    return new Promise((resolve, reject) => {
      const late = setTimeout(() => {
        this.asked.delete(n);
        reject(new Error("no answer in time"));
      }, ANSWER_MS);
      const done = (then) => (value) => {
        clearTimeout(late);
        then(value);
      };
      this.asked.set(n, { resolve: done(resolve), reject: done(reject) });
    });
  }

  async askOverHttp(method, path, { key, body } = {}) {
    // Not the user in the cookie: another tab may have signed in as somebody else.
    const headers = { "Lockstep-User": this.user };
    if (key) headers["Idempotency-Key"] = key;
    if (body) headers["Content-Type"] = "application/json";
    const signal = AbortSignal.timeout(ANSWER_MS);
    const answer = await fetch(path, { method, headers, signal, body: body && JSON.stringify(body) });
    const number = (name) => Number(answer.headers.get(name)) || undefined;
    return {
      status: answer.status,
      copies: number("Lockstep-Copies"),
      retryAfter: number("Retry-After"),
      body: bodyOf(answer.status, await answer.text().catch(() => "")),
    };
  }

  // Reads, and retries while the cluster is unavailable. An unfinished upgrade can take days.
  async read(path, ask = this.ask) {
    for (let pause = PAUSE_MIN_MS; ; pause = Math.min(2 * pause, PAUSE_MAX_MS)) {
      const answer = await ask.call(this, "GET", path).catch(() => null);
      if (answer && (answer.status < 500 || answer.body?.code === "upgrade_unfinished")) return answer;
      await new Promise((wake) => setTimeout(wake, pause));
    }
  }

  // The socket takes no requests about accounts and conversations.
  readOverHttp(path) {
    return this.read(path, this.askOverHttp);
  }
}
