import assert from "node:assert/strict";
import { test } from "node:test";
import { Seen } from "./seen.js";

const whole = { ids: ["a", "b", "c", "d", "e"], isAtStart: true, isAtEnd: true };
const nobody = () => false;

function after(...screens) {
  const seen = new Seen();
  for (const [now, visible] of screens) seen.look([...visible], now);
  return seen;
}

test("a message counts after half a second on the screen", () => {
  assert.equal(after([0, "bc"], [499, "bc"]).advance(whole, "a", nobody), undefined);
  assert.equal(after([0, "bc"], [500, "bcd"]).advance(whole, "a", nobody), "c");
  assert.equal(after([0, "bc"], [300, ""], [600, "bc"]).advance(whole, "a", nobody), undefined);
});

test("the position waits at a gap until the gap is seen", () => {
  const seen = after([0, "de"], [500, "de"]);
  assert.equal(seen.advance(whole, "a", nobody), undefined);
  seen.look(["b", "c"], 600);
  seen.look(["b", "c"], 1_100);
  assert.equal(seen.advance(whole, "a", nobody), "e");
});

test("messages that are not loaded are a gap, and the user's own are none", () => {
  const seen = after([0, "cde"], [500, "cde"]);
  assert.equal(seen.advance({ ids: ["c", "d", "e"], isAtStart: false, isAtEnd: true }, "a", nobody), undefined);
  assert.equal(seen.advance(whole, "a", (id) => id === "b"), "e");
});
