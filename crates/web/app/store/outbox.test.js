import assert from "node:assert";
import { test } from "node:test";
import { Gateway, settle } from "../../tools/gateway.js";
import { endPauses } from "../api/retry.js";
import { hearEvent } from "./events.js";
import { setJoined } from "./joined.js";
import { read, write } from "./keep.js";
import { discard, failedEntries, outbox, resumeOutbox, send, stopTrying, tryAgain } from "./outbox.js";
import { hasUnread } from "./unread.js";

const states = () => outbox.peek().map(({ text, state }) => `${text} ${state}`);
const stored = (gateway) => gateway.messages.map(({ text }) => text);

async function sending(...texts) {
  const gateway = new Gateway("general");
  for (const text of texts) send({ channel: "general", text });
  await settle();
  return gateway;
}

async function retry() {
  endPauses();
  await settle();
}

test("a message is saved before its first request, and a lost answer stores it once", async () => {
  const gateway = await sending("once");
  assert.deepEqual(read("outbox", []).map(({ key }) => key), [gateway.requests[0].key]);
  gateway.requests[0].run();
  await gateway.requests[0].lose();
  assert.deepEqual(states(), ["once waiting"]);
  await retry();
  await gateway.requests[0].answer();
  assert.deepEqual([stored(gateway), states(), read("outbox", [])], [["once"], [], []]);
});

test("a message that is stored late does not mark the messages before it as read", async () => {
  setJoined("general", true);
  for (const isOvertaken of [false, true]) {
    const gateway = await sending("late");
    if (isOvertaken) gateway.post("bob", { text: "meanwhile" });
    await gateway.requests[0].answer();
    gateway.events.forEach(hearEvent);
    assert.equal(hasUnread("general"), isOvertaken);
  }
});

test("the messages of two tabs are stored in the order in which they were written", async () => {
  const gateway = await sending("first");
  const other = {
    channel: "general",
    text: "second",
    id: "b",
    key: "b",
    at: Date.now(),
    user: "ada",
    state: "sending",
  };
  write("outbox", [...read("outbox", []), other]);
  dispatchEvent(Object.assign(new Event("storage"), { key: "lockstep:outbox" }));
  send({ channel: "general", text: "third" });
  while (gateway.requests.length) await gateway.requests[0].answer();
  assert.deepEqual(stored(gateway), ["first", "second", "third"]);
});

test("a message that a bug refuses does not hold up the next", async () => {
  const gateway = await sending("poison", "next");
  await gateway.requests[0].answer({ status: 500, body: { code: "write_failed" } });
  assert.equal(states()[0], "poison failed");
  await gateway.requests[0].answer();
  assert.deepEqual(stored(gateway), ["next"]);
  discard(outbox.peek()[0]);
});

test("only the code `aborted` gives a new key", async () => {
  const gateway = await sending("again");
  const { key } = gateway.requests[0];
  await gateway.requests[0].answer({ status: 503, body: { code: "unavailable" } });
  await retry();
  assert.equal(gateway.requests[0].key, key);
  await gateway.requests[0].answer({ status: 409, body: { code: "aborted" } });
  await retry();
  const next = gateway.requests[0].key;
  assert.equal(parseInt(next.slice(-8), 16), (parseInt(key.slice(-8), 16) + 1) % 2 ** 32, "the same in every tab");
  await gateway.requests[0].answer();
});

test("a refused message stays with its reason, and does not hold up the next", async () => {
  const gateway = await sending("refused", "next");
  assert.equal(gateway.requests.length, 1);
  await gateway.requests[0].answer({ status: 400, body: { code: "invalid", detail: "too long" } });
  await gateway.requests[0].answer();
  assert.deepEqual([stored(gateway), states(), outbox.peek()[0].reason], [["next"], ["refused failed"], "Too long"]);
  discard(outbox.peek()[0]);
});

test("a refused message is listed as failed, also after a reload, and its reason names no key", async () => {
  const gateway = await sending("too late");
  const detail = "there is no channel GOQ4W4XUARHP3ZGG3Y3AG";
  await gateway.requests[0].answer({ status: 404, body: { code: "channel_not_found", detail } });
  outbox.value = [];
  resumeOutbox();
  const [{ text, reason }] = failedEntries();
  assert.deepEqual([text, reason], ["too late", "You are no longer in this conversation, or it was deleted."]);
  discard(failedEntries()[0]);
  assert.deepEqual(failedEntries(), []);
});

test("a stopped message keeps its key for the next try", async () => {
  const gateway = await sending("stopped");
  gateway.requests[0].run();
  stopTrying(outbox.peek()[0]);
  await gateway.requests[0].lose();
  await retry();
  assert.deepEqual([states(), gateway.requests], [["stopped failed"], []]);
  tryAgain(outbox.peek()[0]);
  await settle();
  await gateway.requests[0].answer();
  assert.deepEqual(stored(gateway), ["stopped"]);
});

test("a tab that has slept does not send what another tab has discarded", async () => {
  const gateway = await sending("regretted");
  await gateway.requests[0].lose();
  const otherTab = await import("./outbox.js?other");
  otherTab.discard(outbox.peek()[0]);

  await retry();
  assert.deepEqual([gateway.requests.length, states(), read("outbox", [])], [0, [], []]);
});

test("a new entry that another tab's write has replaced is saved again, unless it was discarded", async () => {
  const { now } = Date;
  const instant = now();
  Date.now = () => instant;
  const gateway = await sending("first", "queued", "regretted");
  write("discarded", [outbox.peek()[2].id]);
  write("outbox", []);
  dispatchEvent(Object.assign(new Event("storage"), { key: "lockstep:outbox" }));
  Date.now = now;

  const saved = read("outbox", []).map(({ text }) => text);
  while (gateway.requests.length) await gateway.requests[0].answer();
  assert.deepEqual([saved, stored(gateway)], [["first", "queued"], ["first", "queued"]]);
});

const PRIYAS = [{ handle: "priya", display_name: "Priya Raman" }, { handle: "pshah", display_name: "Priya Shah" }];
const directory = { status: 200, body: { users: PRIYAS, has_more: false } };

test("a typed name waits for the server's people, and is stored as a username", async () => {
  const gateway = await sending("@Priya Shah look", "next");
  await gateway.requests[0].lose();
  await retry();
  await gateway.requests[0].answer(directory);
  assert.equal(read("outbox", [])[0].text, "@pshah look", "saved before the first post");
  while (gateway.requests.length) await gateway.requests[0].answer();
  assert.deepEqual(stored(gateway), ["@pshah look", "next"]);
});

test("a name of two people is not sent", async () => {
  const gateway = await sending("@Priya look");
  await gateway.requests[0].answer(directory);
  assert.deepEqual([gateway.requests, states()], [[], ["@Priya look failed"]]);
  assert.match(outbox.peek()[0].reason, /called Priya: @priya, @pshah/);
  discard(outbox.peek()[0]);
});

test("the next visit sends the user's own entries, unless their keys may have expired", async () => {
  const entry = (text, user, at) => ({ id: text, key: text, channel: "general", text, user, at, state: "sending" });
  write("outbox", [entry("old", "ada", 0), entry("foreign", "bob", Date.now()), entry("fresh", "ada", Date.now())]);
  const gateway = new Gateway("general");
  resumeOutbox();
  await settle();
  await gateway.requests[0].answer();
  assert.deepEqual([stored(gateway), states()], [["fresh"], ["old failed"]]);
  assert.deepEqual(read("outbox", []).map(({ text }) => text), ["old", "foreign"]);
});
