import assert from "node:assert/strict";
import { indentItem } from "./indent.js";

/** The sign | is the caret. */
function press(marked, isOutward = false) {
  const [at, value] = [marked.indexOf("|"), marked.replace("|", "")];
  const edit = indentItem({ value, selectionStart: at, selectionEnd: at }, isOutward);
  if (!edit) return undefined;
  const text = value.slice(0, edit.from) + edit.text + value.slice(edit.to);
  return `${text.slice(0, edit.select[0])}|${text.slice(edit.select[0])}`;
}

Deno.test("Tab nests an item, and Shift+Tab lifts it", () => {
  assert.equal(press("- a\n- b|c\n- d"), "- a\n    - b|c\n- d");
  assert.equal(press("- a\n  - b\n- |"), "- a\n  - b\n  - |");
  assert.equal(press("- a\n  - b\n      - c|", true), "- a\n  - b\n  - c|");
});

Deno.test("a moved item takes the next number of its new level", () => {
  assert.equal(press("1. a\n2. b|"), "1. a\n    1. b|");
  assert.equal(press("1. a\n    1. b\n    2. c|", true), "1. a\n    1. b\n2. c|");
});

Deno.test("the keys leave the field where the item cannot move", () => {
  for (const text of ["|", "a|", "- a|", "- a\n    - b|", "- a\n\n- b|"]) assert.equal(press(text), undefined);
  assert.equal(press("- a\n- b|", true), undefined);
});
