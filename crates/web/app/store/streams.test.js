import assert from "node:assert/strict";
import test from "node:test";
import "../../tools/gateway.js";
import { endStatus, hearStatus, statusesIn } from "./agents.js";
import { hearOfChange, hearOfChunk, learnPosted, peekMessage } from "./messages.js";
import { arrivesWith, notOlder } from "./streams.js";

const base = { id: "1700000000.000001", channel: "general", user: "scout", starred_by: [] };
const growing = (pieces, text) => ({ ...base, text, stream: { state: "growing", pieces } });
const finished = { ...base, text: "abc", stream: { state: "finished" } };

test("a late piece never puts an older state back", () => {
  const deleted = { ...finished, text: "", deleted_at: "now" };
  for (const old of [growing(2, "ab"), finished, deleted]) assert.deepEqual(notOlder(growing(1, "a"), old), old);
  assert.deepEqual(notOlder(deleted, finished), deleted);
});

test("an event without the text keeps the text that is shown", () => {
  assert.deepEqual(notOlder(growing(3, ""), growing(2, "ab")), growing(2, "ab"));
  assert.deepEqual(notOlder({ ...finished, text: "" }, growing(2, "ab")), { ...finished, text: "ab" });
});

test("pieces are drawn once a frame, and the end overtakes them", () => {
  const frames = [];
  globalThis.requestAnimationFrame = (draw) => frames.push(draw);
  learnPosted(growing(0, "…"));
  for (const chunk of [growing(1, "a"), growing(2, "ab")]) hearOfChunk(chunk);
  assert.deepEqual([frames.length, peekMessage(base.id).text], [1, "…"]);
  frames.pop()();
  assert.equal(peekMessage(base.id).text, "ab");
  hearOfChunk(growing(3, "ab."));
  hearOfChange(base.id, finished);
  frames.pop()();
  assert.deepEqual([peekMessage(base.id).text, peekMessage(base.id).stream], ["abc", finished.stream]);
});

test("a streamed message arrives once, with its end", () => {
  const events = [["posted", growing(0, "…")], ["posted", finished], ["edited", finished], ["edited", finished]];
  const arrivals = events.map(([type, message]) => arrivesWith({ type: `message_${type}`, message }));
  assert.deepEqual(arrivals, [false, false, true, false]);
});

test("a status ends with its author's message, or after its time", () => {
  const timers = [];
  globalThis.setTimeout = (run) => timers.push(run);
  const prompts = [{ title: "Why?", message: "Why?" }];
  const news = () => ({
    user: "scout",
    conversation: "general",
    thread: "1",
    status: "is thinking",
    prompts,
    seconds: 9,
  });
  [news(), news()].forEach(hearStatus);
  timers[0]();
  endStatus({ ...base, user: "ada", thread: "1" });
  assert.deepEqual(statusesIn("1"), [news()]);
  endStatus({ ...base, thread: "1" });
  assert.deepEqual(statusesIn("1"), [{ ...news(), status: null }]);
  timers[1]();
  assert.deepEqual(statusesIn("1"), []);
});
