import assert from "node:assert/strict";
import { test } from "node:test";
import { problemOf } from "./problems.js";

test("a faulty filter gets a sentence that names it", () => {
  for (const filter of ["has:reaction", "to:@ada", "-has:link", "from:", "on:2027-02-30", "during:lunch", "is:saved"]) {
    assert.ok(problemOf(`plan ${filter}`, false).includes(filter), filter);
  }
  assert.match(problemOf("in:a in:b", true), /one conversation/);
  assert.match(problemOf("a ".repeat(21), true), /too many/);
});

test("a sound search has no problem", () => {
  assert.equal(
    problemOf('on:click "has:many" is: -red is:saved to:me has:pin during:january in:#a on:today', true),
    "",
  );
  assert.equal(problemOf(`${"a ".repeat(20)}during:2027`, true), "");
});
