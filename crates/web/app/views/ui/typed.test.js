import assert from "node:assert/strict";
import { test } from "node:test";
import { useTyped } from "./typed.js";

test("a text stays under its own key until it is forgotten", () => {
  const [, set, forget] = useTyped("edit 1", "stored");
  set("");
  assert.deepEqual([useTyped("edit 1", "stored")[0], useTyped("edit 2", "other")[0]], ["", "other"]);
  forget();
  assert.equal(useTyped("edit 1", "stored")[0], "stored");
});

test("a change that was taken back does not hide a newer text", () => {
  const [, set] = useTyped("edit 3", "old");
  set("older");
  set("old");
  assert.equal(useTyped("edit 3", "new")[0], "new");
});
