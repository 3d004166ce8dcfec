import assert from "node:assert/strict";
import { test } from "node:test";
import { screenOf, Sight } from "./sight.js";

const screen = { top: 100, bottom: 900 };

/** Whether a text of this height counts at each of these positions, one after the other. */
function scrolled(height, ...tops) {
  const sight = new Sight();
  const row = {};
  return tops.map((top) => sight.shows(row, { top, bottom: top + height }, screen));
}

test("a short text counts only while all of it is on the screen", () => {
  assert.deepEqual(scrolled(22, 905, 890, 878, 100, 90, 70), [false, false, true, true, false, false]);
  assert.deepEqual(scrolled(66, 856, 834, 78), [false, true, false]);
});

test("a long text counts when it fills the screen", () => {
  assert.deepEqual(scrolled(2_000, 800, 400, 300, -500), [false, false, true, true]);
  assert.deepEqual(scrolled(2_000, -1_150), [true]);
});

test("a long text that mentions the reader counts only after the mention was on the screen", () => {
  const sight = new Sight();
  const row = {};
  const shows = (top) =>
    sight.shows(row, { top, bottom: top + 2_000 }, screen, [{ top: top + 1_500, bottom: top + 1_522 }]);
  assert.deepEqual([100, -500, -700, 100].map(shows), [false, false, true, true]);
});

test("the end of a text counts only for a reader who has seen its start", () => {
  assert.deepEqual(scrolled(550, -50), [false]);
  assert.deepEqual(scrolled(550, 600, -50), [false, true]);
});

test("the screen begins below the bar of unread messages", () => {
  const box = (top, bottom) => ({ getBoundingClientRect: () => ({ top, bottom }) });
  const parentElement = { querySelector: (wanted) => wanted === ".unread-above" ? box(58, 102) : null };
  assert.deepEqual(screenOf({ ...box(50, 700), querySelector: () => null, parentElement }), { top: 102, bottom: 700 });
});
