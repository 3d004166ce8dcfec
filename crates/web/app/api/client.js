// Requests to the gateway. They go over the socket if it is open and takes them, else over HTTP.

import { language, t } from "../lib/language.js";
import { signal as state } from "../lib/signal.js";
import { backOff, isWorthWaiting, newKey, sendWithRetries } from "./retry.js";
/** @import { KnownPath, ResponseOf } from "./routes.js" */
/** @import { Problem } from "./types.js" */

/**
 * @template [T=any]
 * @typedef {{ status: number, body: T, copies?: number, retryAfter?: number }} ApiResponse
 */
/**
 * `timeoutMs` replaces `TIMEOUT_MS` for a slow request, which then goes over HTTP.
 * @typedef {{ key?: string, body?: unknown, signal?: AbortSignal, timeoutMs?: number }} Options
 */
/**
 * Sends one request. The status tells whether the body is the route's response or a problem.
 * @typedef {<Method extends string, Path extends string>(
 *   method: Method, path: KnownPath<Method, Path>, options?: Options
 * ) => Promise<ApiResponse<ResponseOf<Method, Path> & Partial<Problem>>>} Ask
 */
/** @typedef {(method: string, path: string, options: Options) => Promise<ApiResponse> | undefined} Carrier */

export const TIMEOUT_MS = 20_000;
const WRITE_ATTEMPTS = 4;

/** The store fills this in. `carrier` returns nothing for a request that it leaves to HTTP. */
export const link = {
  user: "",
  /** @type {Carrier | null} */
  carrier: null,
  /** Requests wait for this. @type {Promise<void> | null} */
  gate: null,
  onUnauthorized() {},
};

/** The origin of the machine at which the web app goes on, or "" while it uses its own address. */
export const machine = state("");

/** The address of a path for an element. Its view is drawn again when the web app changes the machine. @param {string} path */
export const urlOf = (path) => machine.value + path;

/** These endpoints set cookies, which must belong to the web app's own name. */
const SETS_COOKIE = /^\/v1\/(sso|password|team\/join)$/;

/** `fetch` at the present machine, with that machine's cookie. @param {string} path @param {RequestInit} options */
export const fetchHere = (path, options) =>
  fetch((SETS_COOKIE.test(path) ? "" : machine.peek()) + path, { credentials: "include", ...options });

/** A refusal, or status 0 for no response. The message is a sentence for the user. */
export class ApiError extends Error {
  /** @param {{ status: number, body: { code?: string, detail?: string } } | null} [response] none if none has come */
  constructor(response) {
    const { status = 0, body = {} } = response ?? {};
    super(sentence(explain(body) ?? withoutDetail(status)));
    this.status = status;
    this.code = body.code;
    /** @type {any} */
    this.body = body;
  }
}

/** @param {number} status */
const withoutDetail = (status) =>
  status
    ? t("The server answered with status {status}. Try again.", { status })
    : t("The server is not responding. Check your connection, and try again.");

/** @type {typeof import("./refusals.js") | undefined} */
let refusals;
if (language !== "en") import("./refusals.js").then((code) => refusals = code, () => {});

/** A refusal in the web app's language. In English, that is its `detail`. @param {{ code?: string, detail?: string }} body */
export function explain({ code, detail }) {
  if (code && detail && refusals) return refusals.word(code, detail);

  // The API also blames the handle. Only the form for signing in has one, and it has its own sentence.
  return code === "wrong_password" ? t("The password is wrong.") : detail;
}

/** A text of the API that stands alone begins with a capital letter. @param {string} text */
export const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** The sentence for anything that was thrown. @param {unknown} error */
export const reasonOf = (error) => (error instanceof Error ? error.message : String(error));

/** @param {string} key @returns {`/v1/channels/${string}`} */
export const channelApi = (key) => `/v1/channels/${encodeURIComponent(key)}`;

/** For posts. Without `#`, a public channel's key may also fit the title of a private one. @param {string} key */
export const exactChannelApi = (key) => channelApi(`#${key}`);

/**
 * A path with a query. Values that are undefined, null or empty are left out.
 * @template {string} Path
 * @param {Path} path
 * @param {Record<string, string | number | boolean | null | undefined>} query
 * @returns {Path | `${Path}?${string}`}
 */
export function withQuery(path, query) {
  const given = Object.entries(query).filter(([, value]) => (value ?? "") !== "");
  return given.length ? `${path}?${new URLSearchParams(given.map(([name, value]) => [name, String(value)]))}` : path;
}

/**
 * The JSON of a response. Every refusal of Lockstep has a `code` and a `detail`, so any other one comes from a proxy.
 * @param {number} status
 * @param {string} text
 * @returns {any}
 */
export function bodyOf(status, text) {
  /** @type {any} */
  let body = {};
  try {
    body = JSON.parse(text) ?? {};
  } catch {
    // The response is empty, or the page of a proxy.
  }
  if (status < 400 || status >= 500 || (body.code && body.detail)) return body;
  const detail = status === 413
    ? t(
      "A proxy in front of Lockstep refused it (413). It is too large for the proxy: ask your admin to raise the limit.",
    )
    : t("A proxy in front of Lockstep refused it ({status}). Ask your admin.", { status });
  return { detail };
}

/** Names the web app's user, because another tab may have put somebody else into the cookie. */
export const userHeaders =
  () => /** @type {Record<string, string>} */ (link.user ? { "Lockstep-User": link.user } : {});

/**
 * A `Blob` is sent as it is, and any other body as JSON.
 * @param {string} method @param {string} path @param {Options} options
 * @returns {Promise<ApiResponse>}
 */
async function askAnyPathOverHttp(method, path, { key, body, signal, timeoutMs = TIMEOUT_MS } = {}) {
  const headers = userHeaders();
  if (key) headers["Idempotency-Key"] = key;
  const isJson = body !== undefined && !(body instanceof Blob);
  if (isJson) headers["Content-Type"] = "application/json";
  const late = AbortSignal.timeout(timeoutMs);
  const response = await fetchHere(path, {
    method,
    headers,
    signal: signal ? AbortSignal.any([signal, late]) : late,
    body: isJson ? JSON.stringify(body) : body,
  });
  const number = (/** @type {string} */ name) => Number(response.headers.get(name)) || undefined;
  return {
    status: response.status,
    copies: number("Lockstep-Copies"),
    retryAfter: number("Retry-After"),
    body: bodyOf(response.status, await response.text()),
  };
}

/** `askAnyPathOverHttp` for a path that the type check knows. @type {Ask} */
export const askOverHttp = askAnyPathOverHttp;

let repeat = new AbortController();

/** Ends a request that is safe to repeat: after `TIMEOUT_MS`, or at `repeatRequests`. */
export const untilRepeat = () => AbortSignal.any([repeat.signal, AbortSignal.timeout(TIMEOUT_MS)]);

/** Sends the waiting requests again, where that is safe. Their connections may lead to a machine that fell silent. */
export function repeatRequests() {
  const waiting = repeat;
  repeat = new AbortController();
  waiting.abort();
}

/** @param {string} method @param {string} path @param {Options} options @returns {Promise<ApiResponse>} */
function dispatch(method, path, options) {
  const carried = !options.timeoutMs && link.carrier?.(method, path, options);
  if (carried) return carried;
  if ((method !== "GET" && !options.key) || options.body instanceof Blob) {
    return askAnyPathOverHttp(method, path, options);
  }
  const { signal: again } = repeat;
  const signal = options.signal ? AbortSignal.any([options.signal, again]) : again;
  return askAnyPathOverHttp(method, path, { ...options, signal }).catch((error) => {
    if (again.aborted && !options.signal?.aborted) return dispatch(method, path, options);
    throw error;
  });
}

/**
 * Sends a request once, and gives any response. It rejects if there is none: a write may then have taken effect.
 * @param {string} method @param {string} path @param {Options} options
 */
async function askAnyPath(method, path, options = {}) {
  if (link.gate) await link.gate;
  const response = await dispatch(method, path, options);
  if (response.status === 401 && link.user) link.onUnauthorized();
  return response;
}

/** `askAnyPath` for a path that the type check knows. @type {Ask} */
export const ask = askAnyPath;

/** @param {ApiResponse | null} response */
export function bodyOrThrow(response) {
  if (response && response.status < 400) return response.body;
  throw new ApiError(response);
}

/**
 * Reads, and tries again while the cluster is unavailable, until `signal` aborts. A refusal throws an `ApiError`.
 * @template {string} Path
 * @param {KnownPath<"GET", Path>} path
 * @param {{ signal?: AbortSignal }} options
 * @returns {Promise<ResponseOf<"GET", Path>>}
 */
export async function get(path, { signal } = {}) {
  return bodyOrThrow(
    await sendWithRetries(async () => {
      const response = await askAnyPath("GET", path, { signal }).catch(() => null);
      signal?.throwIfAborted();
      return response;
    }),
  );
}

/**
 * Like `get`, but a refusal gives null.
 * @type {<Path extends string>(path: KnownPath<"GET", Path>) => Promise<ResponseOf<"GET", Path> | null>}
 */
export const getOrNull = (path) => get(path).catch(() => null);

/**
 * Writes with an idempotency key, and retries a few times. It throws an `ApiError`.
 * `retries.key` is updated, so that a caller can continue with it later.
 * @template {string} Method
 * @template {string} Path
 * @param {Method} method
 * @param {KnownPath<Method, Path>} path
 * @param {unknown} [body]
 * @param {{ key?: string, attempts?: number }} [retries]
 * @returns {Promise<ResponseOf<Method, Path>>}
 */
export async function request(method, path, body, retries = {}) {
  const { key = newKey(), attempts = WRITE_ATTEMPTS } = retries;
  // The user is waiting, so `Retry-After` does not lengthen the delay.
  const options = { key, attempts, shouldRetry: isWorthWaiting, wait: (/** @type {number} */ count) => backOff(count) };
  const response = await sendWithRetries((key) => askAnyPath(method, path, { key, body }).catch(() => null), options);
  retries.key = options.key;
  return bodyOrThrow(response);
}
