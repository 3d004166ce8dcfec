import assert from "node:assert";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { TYPES, types } from "./types.js";

test("the types are those of the OpenAPI document", () => {
  assert.ok(readFileSync(TYPES, "utf8") === types(), "app/api/types.js is outdated: run `deno task types` in web");
});
