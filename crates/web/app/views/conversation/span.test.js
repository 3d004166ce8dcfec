import assert from "node:assert/strict";
import { test } from "node:test";
import { follow, widen } from "./span.js";

const id = (number) => String(number).padStart(4, "0");
const list = (count, text = "short") => Array.from({ length: count }, (_, number) => ({ id: id(number), text }));
const span = (first, last) => ({ first: id(first), last: id(last) });

test("a list begins at its end, and grows until all is drawn", () => {
  const messages = list(60);
  assert.deepEqual(widen(messages, null, null), { from: 35, to: 60 });
  assert.deepEqual(widen(messages, span(35, 59), null), { from: 11, to: 60 });
  assert.deepEqual(widen(messages, span(11, 59), null), { from: 0, to: 60 });
  assert.deepEqual(widen([], null, null), { from: 0, to: 0 });
});

test("a far jump begins again at the wanted message, and a near one keeps the rows", () => {
  assert.deepEqual(widen(list(400), span(375, 399), id(100)), { from: 76, to: 125 });
  assert.deepEqual(widen(list(400), span(375, 399), id(360)), { from: 351, to: 400 });
});

test("long texts are drawn one at a time", () => {
  assert.deepEqual(widen(list(10, "a".repeat(40_000)), span(8, 9), null), { from: 7, to: 10 });
});

test("a message with a header counts as two lines", () => {
  const talk = list(60).map((message, number) => ({ ...message, user: number % 2 ? "ada" : "bob" }));
  assert.deepEqual(widen(talk, null, null), { from: 47, to: 60 });
});

test("a reader at the end keeps 120 rows, and gets the others after leaving it", () => {
  assert.deepEqual(follow(list(400), span(0, 398)), { from: 280, to: 400 });
  assert.deepEqual(follow(list(400), null), { from: 375, to: 400 });
  assert.deepEqual(widen(list(400), span(280, 399), null), { from: 256, to: 400 });
});
