import assert from "node:assert/strict";
import { test } from "node:test";
import { place } from "./place.js";

const VIEW = { width: 1000, height: 800 };
const BOX = { width: 200, height: 300 };
const button = (left, top) => ({ left, right: left + 30, top, bottom: top + 30 });

test("a popover opens below its button, or above if only there is room", () => {
  assert.deepEqual(place(button(400, 100), BOX, VIEW, "start"), { left: 400, top: 136 });
  assert.deepEqual(place(button(400, 700), BOX, VIEW, "end"), { left: 230, top: 394 });
});

test("a popover stays inside the window", () => {
  assert.equal(place(button(960, 100), BOX, VIEW, "start").left, 792);
  assert.equal(place(button(0, 100), BOX, VIEW, "end").left, 8);
  assert.equal(place(button(0, 150), BOX, { width: 1000, height: 400 }, "end").top, 92);
});
