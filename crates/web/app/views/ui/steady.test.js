import assert from "node:assert/strict";
import { test } from "node:test";
import { Aim, Arrivals, SETTLE_MS, WAIT_MAX_MS } from "./steady.js";

/** A list that shows "a" under a pointer. Each letter is an entry, and `update` gives those that wait. */
function aimedList() {
  const arrivals = new Arrivals();
  const update = (ids, now) => {
    arrivals.update([...ids], now);
    return [...arrivals.waiting].join("");
  };
  arrivals.aimedUntil = Infinity;
  assert.equal(update("a", 0), "");
  return { arrivals, update };
}

test("new entries wait until the pointer leaves, or the user asks for them", () => {
  const { arrivals, update } = aimedList();
  assert.equal(update("ba", 10), "b");
  arrivals.release();
  assert.equal(update("ba", 20), "");

  assert.equal(update("cba", 30), "c");
  arrivals.aimedUntil = 40;
  assert.equal(update("cba", 40), "");
});

test("later entries do not lengthen the wait of the first", () => {
  const { arrivals, update } = aimedList();
  update("ba", 10);
  assert.equal(update("cba", WAIT_MAX_MS), "cb");
  assert.equal(arrivals.dueAt, WAIT_MAX_MS + 10);
  assert.equal(update("cba", arrivals.dueAt), "");
});

test("nothing waits behind an empty list, or after an undo", () => {
  const { update } = aimedList();
  update("ba", 10);
  assert.equal(update("b", 20), "");
  assert.equal(update("ba", 30), "");
});

test("an action on all entries leaves out those that wait, or have just appeared", () => {
  const { arrivals, update } = aimedList();
  const settled = (now) => [..."cba"].filter((id) => arrivals.isSettled(id, now)).join("");
  update("ba", 10);
  arrivals.release();
  update("ba", 1_000);
  update("cba", 1_001);
  assert.equal(settled(1_002), "a");
  assert.equal(settled(1_000 + SETTLE_MS), "ba");
});

/** The pointer rests on the first row. A row is named by its first letter, and the word is its content. */
function aimAt(words) {
  const aim = new Aim();
  const see = (text, now) =>
    aim.see(text.split(" ").map((content, top) => ({ row: content[0], content, top })), text[0], now);
  see(words, 0);
  aim.point({ x: 0, y: 0, row: words[0] });
  return { aim, see };
}

test("a double click hits one row, and a later click hits the next without a move of the pointer", () => {
  const { aim, see } = aimAt("a b");
  assert.equal(aim.click("a", 1_000), "hit");
  see("b", 1_010);
  assert.equal(aim.click("b", 1_200), "early");
  assert.equal(aim.click("b", 1_010 + SETTLE_MS), "hit");
});

test("the first click misses after a row has come, gone or grown under a resting pointer", () => {
  for (const next of ["c a b", "b", "a2 b"]) {
    const { aim, see } = aimAt("a b");
    see(next, 1_000);
    aim.point({ x: 3, y: 3, row: next[0] });
    assert.deepEqual([60_000, 60_100, 61_000].map((at) => aim.click(next[0], at)), ["missed", "early", "hit"]);
  }
});

test("a pointer that has moved aims anew", () => {
  const { aim, see } = aimAt("a");
  see("b a", 1_000);
  aim.point({ x: 0, y: 100, row: "a" });
  assert.equal(aim.click("a", 1_100), "early");
  assert.equal(aim.click("a", 2_000), "hit");
});

test("a change below the pointer refuses no click", () => {
  const { aim, see } = aimAt("a b");
  see("a b2 c", 1_000);
  assert.equal(aim.click("a", 1_001), "hit");
});

test("a key waits for a row that has inherited the focus or has grown, but not for one that has moved", () => {
  const { aim, see } = aimAt("a b");
  aim.focus("a", () => false, 0);
  see("c a b", 10);
  assert.equal(aim.key("a", 20), "hit");

  aim.focus("b", () => true, 30);
  see("c b", 30);
  assert.equal(aim.key("b", 100), "early");

  see("c b2", 1_000);
  assert.equal(aim.key("b", 1_100), "early");
  assert.equal(aim.key("b", 1_000 + SETTLE_MS), "hit");
});
