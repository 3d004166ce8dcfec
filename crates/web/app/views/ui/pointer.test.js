import assert from "node:assert/strict";
import { test } from "node:test";
import { Focus, isTyping } from "./pointer.js";

function clickedOn(element) {
  const focus = new Focus();
  focus.press();
  focus.move(element);
  focus.release();
  return focus;
}

test("a clicked element stays so through letters, and when a dialog gives the focus back", () => {
  const focus = clickedOn("message");
  for (const key of ["s", "Enter", "Escape", "Shift"]) focus.key(key);
  focus.move("message");
  assert.ok(focus.isClicked);
});

test("the keys that move the focus end that, and so does a move by the page", () => {
  for (const key of ["Tab", "ArrowUp", "End"]) {
    const focus = clickedOn("message");
    focus.key(key);
    assert.ok(!focus.isClicked, key);
  }
  const focus = clickedOn("composer");
  focus.move("card");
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
  assert.ok(![{ key: "c", ctrlKey: true }, { key: "k", metaKey: true }, { key: "Delete" }, {}].some(isTyping));
});
