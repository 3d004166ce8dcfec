import assert from "node:assert/strict";
import { test } from "node:test";
import { Focus, isTyping } from "./pointer.js";

function clickedOn(element) {
  const focus = new Focus();
  focus.press();
  focus.move(element);
  return focus;
}

test("a clicked element stays so through keys that move nothing, and when a dialog gives the focus back", () => {
  const focus = clickedOn("message");
  focus.key();
  focus.move("message");
  assert.ok(focus.isClicked);
});

test("a move by the page after a click keeps that, and a move by a key ends it", () => {
  const focus = clickedOn("link");
  focus.move("card");
  assert.ok(focus.isClicked);
  focus.key();
  focus.move("next card");
  assert.ok(!focus.isClicked);
});

test("a click on the element that the keyboard has reached counts", () => {
  const focus = new Focus();
  focus.move("message");
  focus.press();
  assert.ok(focus.isClicked);
});

test("characters and a paste are typing, and shortcuts are not", () => {
  const typing = [{ key: "s" }, { key: " " }, { key: "😀" }, { key: "Dead" }, { key: "v", metaKey: true }];
  assert.ok([...typing, { key: "@", ctrlKey: true, altKey: true }].every(isTyping));
  assert.ok([{ key: "Insert", shiftKey: true }, { key: "м", code: "KeyV", ctrlKey: true }].every(isTyping));
  assert.ok(![{ key: "c", ctrlKey: true }, { key: "k", metaKey: true }, { key: "Delete" }, {}].some(isTyping));
});
