import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway, settle } from "../../tools/gateway.js";
import { storage } from "../../tools/storage.js";
import { pointAt, startFetchingAhead } from "./ahead.js";
import { connection } from "./connection.js";
import { summary } from "./inbox.js";
import { isJoinedKnown, joined } from "./joined.js";
import { isWaiting } from "./session.js";
import { dropTimelines, openTimeline, timelineOf, timelines } from "./timelines.js";

Object.defineProperty(globalThis, "location", { value: new URL("http://localhost/") });
globalThis.history = { replaceState() {} };
const { saveSnapshot } = await import("./snapshot.js");

const gateway = new Gateway("a");
const KEYS = [..."abcdefghijklmnop"];
let now = Date.now();
Date.now = () => now;

joined.value = new Set(KEYS);
isJoinedKnown.value = true;
connection.value = { state: "live" };
startFetchingAhead();

const loaded = () =>
  [...timelines.values()].filter(({ window }) => window.peek().ids.length).map(({ channel }) => channel).join("");

/** Starts anew, with one mention in each conversation. */
async function mention(keys, reason = "mention") {
  timelines.clear();
  const items = [...keys].map((channel) => ({ ...gateway.post("bob", { channel, text: "secret" }), reason }));
  summary.value = { items: items.reverse(), levels: {} };
  await settle();
}

/** Gives the number of requests. */
async function answerAll(response) {
  let count = 0;
  for (await settle(); gateway.requests.length; count += 1) {
    assert.deepEqual(gateway.requests.map(({ method }) => method), ["GET"]);
    await gateway.requests[0].answer(response);
  }
  return count;
}

test("the newest mentions cost one request each, open without another, and stay off the disk", async () => {
  await mention("abcd");
  assert.deepEqual([await answerAll(), loaded()], [2, "dc"]);
  saveSnapshot();
  assert.deepEqual(JSON.parse(storage["lockstep:snapshot"]).lists, []);

  const { isShown, close } = openTimeline(timelineOf("c"));
  close();
  assert.deepEqual([isShown, await answerAll()], [true, 0]);
  saveSnapshot();
  assert.deepEqual(JSON.parse(storage["lockstep:snapshot"]).lists.map(({ channel }) => channel), ["c"]);
});

test("a mention of everybody fetches nothing", async () => {
  await mention("ab", "everyone");
  assert.equal(await answerAll(), 0);
});

test("a click during the request waits for it, and sends no second one", async () => {
  await mention("a");
  const { loaded: done, close } = openTimeline(timelineOf("a"));
  assert.equal(await answerAll(), 1);
  await done;
  close();
  assert.equal(loaded(), "a");
});

test("the end of access wins over a late answer", async () => {
  await mention("a");
  dropTimelines("a");
  await answerAll();
  assert.equal(loaded(), "");
});

test("the pointer fills no more than a few places, and displaces no mention", async () => {
  for (const channel of KEYS) gateway.post("bob", { channel, text: "hello" });
  await mention("a");
  for (const key of [...KEYS, "unjoined"]) {
    pointAt(key);
    await answerAll();
  }
  assert.equal(loaded(), "ajklmnop");
});

test("a busy gateway gets no further request for a minute", async () => {
  await mention("abc");
  assert.equal(await answerAll({ status: 429, body: {} }), 1);
  assert.equal(timelineOf("c").window.peek().status, "loading");

  now += 61_000;
  isWaiting.value = true;
  isWaiting.value = false;
  await mention("a");
  assert.equal(await answerAll(), 0);

  now += 61_000;
  await mention("a");
  assert.equal(await answerAll(), 1);
});
