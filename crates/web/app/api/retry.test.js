import assert from "node:assert/strict";
import { test } from "node:test";
import { link, request } from "./client.js";
import {
  backoffMs,
  endPauses,
  isTransient,
  isWorthWaiting,
  keyAfter,
  newKey,
  retryKey,
  sendWithRetries,
  staysQueued,
} from "./retry.js";

const response = (status, code, retryAfter) => ({ status, body: { code }, retryAfter });
const ABORTED = response(409, "aborted");
const CREATED = response(201);

/** Plays these outcomes, and records the key of each attempt and each delay. */
async function play(outcomes, options) {
  const [keys, delays] = [[], []];
  options.wait = (failures, outcome) => delays.push(backoffMs(failures, outcome));
  const last = await sendWithRetries((key) => outcomes[keys.push(key) - 1], options);
  return { last, keys, delays };
}

test("each kind of request retries exactly its failures", () => {
  // The columns are: any request, a stored write, and a write that the user waits for.
  for (
    const [outcome, expected] of [
      [null, [true, true, true]],
      [response(0), [true, true, true]],
      [ABORTED, [true, true, true]],
      [response(408), [true, true, true]],
      [response(502), [true, true, true]],
      [response(429), [true, true, false]],
      [response(401), [false, true, false]],
      [response(503, "upgrade_unfinished"), [false, false, false]],
      [response(500, "write_failed"), [false, false, false]],
      [response(404, "channel_not_found"), [false, false, false]],
      [CREATED, [false, false, false]],
    ]
  ) {
    const decisions = [isTransient, staysQueued, isWorthWaiting].map((rule) => rule(outcome));
    assert.deepEqual(decisions, expected, JSON.stringify(outcome));
  }
});

test("only an abort changes the key, and all tabs derive the same one", () => {
  const key = newKey();
  for (const outcome of [null, response(0), response(401), response(429), response(503), response(400), CREATED]) {
    assert.equal(retryKey(key, outcome), key, JSON.stringify(outcome));
  }
  assert.notEqual(retryKey(key, ABORTED), key);
  assert.equal(retryKey(key, ABORTED), retryKey(key, ABORTED));
  assert.equal(keyAfter("01900000-0000-7000-8000-0000ffffffff"), "01900000-0000-7000-8000-000000000000");
});

test("the delay doubles up to 10 s, unless the server names one", async () => {
  const { delays } = await play([...Array(7).fill(null), response(429, "slow_down", 30), CREATED], {});
  assert.deepEqual(delays, [500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000, 30_000]);
});

test("a write keeps its key after a lost response, and changes it after an abort", async () => {
  const key = newKey();
  const { last, keys } = await play([null, ABORTED, response(503), CREATED], { key });
  assert.equal(last, CREATED);
  assert.deepEqual(keys, [key, key, keyAfter(key), keyAfter(key)]);
});

test("retries stop at a permanent error, at the limit of attempts, and when the sender throws", async () => {
  assert.equal((await play([null, response(403), CREATED], {})).last.status, 403);
  assert.equal((await play([null, null, CREATED], { attempts: 2 })).last, null);
  await assert.rejects(sendWithRetries(() => Promise.reject(new Error("cancelled"))), /cancelled/);
});

test("a request that gives up after an abort leaves its caller an unused key", async () => {
  const keys = [];
  link.carrier = (_method, _path, { key }) => {
    keys.push(key);
    setTimeout(endPauses);
    return Promise.resolve(ABORTED);
  };
  const retries = { key: newKey() };
  await assert.rejects(request("POST", "/v1/reminders", {}, retries), { code: "aborted" });
  assert.equal(new Set([...keys, retries.key]).size, 5);
  await new Promise((resolve) => setTimeout(resolve));
});
