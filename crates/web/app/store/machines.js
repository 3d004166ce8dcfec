// The names of the team's single machines. The web app signs in at each one in advance, and remembers them for a reload.

import { ask, machine, TIMEOUT_MS } from "../api/client.js";
import { Failover } from "../api/failover.js";
import { sleep } from "../lib/time.js";
import { coalesced } from "./batch.js";
import { kept } from "./keep.js";
import { confirmed, me } from "./session.js";
/** @import { Socket } from "../api/socket.js" */

/** No event reports a new machine. So the web app signs in again when its user comes back to it, at most this often. */
const FRESH_MS = 3_600_000;
const RETRY_MS = 30_000;
const RETRY_MAX_MS = 600_000;
const SEARCH_MS = 5_000;

const origins = kept("machines", /** @type {string[]} */ ([]));
let signedInAt = Date.now();

/** @param {{ url: string, ticket: string }} offer */
async function signInAt({ url, ticket }) {
  const response = await fetch(`${url}/v1/session/ticket`, {
    method: "PUT",
    credentials: "include",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ ticket }),
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).catch(() => null);
  return Boolean(response?.ok);
}

/** Resolves with whether all machines have the session. */
async function signInAtMachines() {
  const response = await ask("POST", "/v1/session/tickets").catch(() => null);
  if (response?.status !== 200) return false;
  /** @type {{ url: string, ticket: string }[]} */
  const offers = response.body.machines;
  // A tab that was opened at a machine's own name may not send requests to the others.
  const usable = offers.filter(({ url }) => url.endsWith(`.${location.host}`));
  origins.value = usable.map(({ url }) => url);
  return (await Promise.all(usable.map(signInAt))).every(Boolean);
}

const keepSignedIn = coalesced(async () => {
  await confirmed;
  for (let failures = 1; !await signInAtMachines(); failures += 1) {
    await sleep(Math.min(RETRY_MAX_MS, RETRY_MS * failures));
  }
  signedInAt = Date.now();
});

/** Rejects unless the machine is fit, and its cookie is this user's. @param {string} origin @param {AbortSignal} signal */
async function check(origin, signal) {
  const ready = await fetch(`${origin}/readyz?strict=true`, { credentials: "include", signal });
  const known = ready.ok && await (await fetch(`${origin}/v1/session`, { credentials: "include", signal })).json();
  // deno-lint-ignore texts/untranslated
  if (known?.user !== me()) throw new Error(`${origin} cannot serve this page.`);
  return origin;
}

/** The first other machine that can serve the web app. @param {AbortSignal} signal */
function find(signal) {
  const limited = AbortSignal.any([signal, AbortSignal.timeout(SEARCH_MS)]);
  const others = origins.value.filter((origin) => origin !== machine.peek());
  return Promise.any(others.map((origin) => check(origin, limited))).catch(() => null);
}

/** Without a response, the socket's check for silence decides. */
const isFit = () => ask("GET", "/readyz?strict=true").then(({ status }) => status !== 503, () => true);

/** @param {Socket} socket */
export function start(socket) {
  const move = (/** @type {string} */ origin) => {
    socket.move(origin);
    // The machines may have changed. Thousands of pages move at once.
    setTimeout(keepSignedIn, RETRY_MS + Math.random() * RETRY_MAX_MS);
  };
  socket.failover = new Failover({ isFit, find, move });

  keepSignedIn();
  addEventListener("focus", () => Date.now() - signedInAt > FRESH_MS && keepSignedIn());
}
