import assert from "node:assert/strict";
import { test } from "node:test";
import { hasFilters, markedWords, valuesOf, withFilters, withoutFilters } from "./query.js";

test("a filter is read in any case, and not from a phrase", () => {
  assert.deepEqual(valuesOf("deploy IN:@ada", "in"), ["@ada"]);
  assert.deepEqual(valuesOf('"said from:ada" -"a from:bob" «b from:kim»', "from"), []);
});

test("a filter is replaced or removed, and the rest stays", () => {
  assert.equal(withFilters('from:ada "a  b" in:ops', { from: "bob" }), '"a  b" in:ops from:bob');
  assert.equal(withFilters("x in:ops -y", { in: null }), "x -y");
  assert.equal(withFilters("-Wall", { in: "ops" }), '"-Wall" in:ops');
  assert.equal(withFilters('"open phrase', { in: "ops" }), '"open phrase" in:ops');
  assert.equal(withFilters('x -"open phrase', { has: "file" }), 'x -"open phrase" has:file');
});

test("filters and excluded words are dropped, and not highlighted", () => {
  const query = 'Café from:me in:@ada has:file on:today after:2027-01-01 BEFORE:Yesterday -été -"dry run" "a b"';
  assert.equal(withoutFilters(query), 'Café "a b"');
  assert.deepEqual(markedWords(query), ["cafe", "a b"]);
  assert.deepEqual(markedWords("from:me -draft"), []);
  assert.ok(hasFilters("a -b"));
});

test("what only resembles a filter is a word", () => {
  for (const query of ["-wall", "exit  -1 --force - a-b", "on:click has:many"]) {
    assert.deepEqual(markedWords(query), query.split(/ +/));
    assert.ok(!hasFilters(query));
  }
});

test("a name with blanks is one filter", () => {
  const query = withFilters("offer", { from: "Ann Alpha", in: "@Bo Beta" });
  assert.equal(query, 'offer from:"Ann Alpha" in:@"Bo Beta"');
  assert.deepEqual([valuesOf(query, "from"), valuesOf(query, "in")], [["Ann Alpha"], ["@Bo Beta"]]);
  assert.deepEqual(markedWords("IN:“Vertrieb Süd” offer"), ["offer"]);
  assert.equal(withFilters('x in:"Vertrieb S', { has: "file" }), 'x in:"Vertrieb S" has:file');
});
