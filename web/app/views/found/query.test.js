import assert from "node:assert/strict";
import { test } from "node:test";
import { filterOf, withFilter } from "./query.js";

test("a filter is read without its sign, and not from a phrase", () => {
  assert.equal(filterOf("deploy IN:#general", "in"), "general");
  assert.equal(filterOf('"said from:ada" lunch', "from"), null);
  assert.equal(filterOf("from:", "from"), null);
});

test("a filter is replaced or removed, and the rest stays", () => {
  assert.equal(withFilter('from:ada "a  b" in:ops', "from", "bob"), '"a  b" in:ops from:bob');
  assert.equal(withFilter("x in:ops", "in", null), "x");
  assert.equal(withFilter('"open phrase', "in", "ops"), '"open phrase" in:ops');
});
