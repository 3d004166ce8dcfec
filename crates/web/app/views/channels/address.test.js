import assert from "node:assert/strict";
import { test } from "node:test";
import { webAddress } from "./address.js";

test("a bookmark leads only to a web page", () => {
  assert.deepEqual(
    [" example.org/a b ", "wiki:8080/x", "wiki:8080?x=1", "HTTP://Example.org"].map((typed) => webAddress(typed)?.href),
    ["https://example.org/a%20b", "https://wiki:8080/x", "https://wiki:8080/?x=1", "http://example.org/"],
  );
  for (const odd of ["javascript:alert(1)", "data:text/html,a", "two words", "/c/general", ""]) {
    assert.equal(webAddress(odd), null);
  }
});
