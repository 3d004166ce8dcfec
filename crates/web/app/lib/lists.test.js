import assert from "node:assert/strict";
import { test } from "node:test";
import { enumerated } from "./language.js";

test("a short English list has only commas", () => {
  const names = ["Ann", "Tom", "Maria"];
  for (const count of [0, 1, 2, 3]) assert.equal(enumerated(names.slice(0, count)), names.slice(0, count).join(", "));
});
