import assert from "node:assert/strict";
import { test } from "node:test";
import "../../tools/storage.js";
import { noteUse, quickNames, skinTone } from "./recent.js";

test("quick reactions keep their places, and take the skin tone", () => {
  noteUse("tada");
  skinTone.value = 4;
  assert.deepEqual(quickNames(3), ["+1::skin-tone-4", "white_check_mark", "eyes"]);
});
