// Tests the web app's parser with the table of cases that also tests the server's.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { notation } from "../../../text/tests/notation.js";
import { editable, escape, typed } from "./escape.js";
import { fold, hits, pieces, wordsOf } from "./found.js";
import { countParses, parse, partsOf } from "./parse.js";
import { mentioned, plainText } from "./plain.js";

const cases = JSON.parse(readFileSync(new URL("../../../text/tests/cases.json", import.meta.url), "utf8"));

test("each case has its parts", () => {
  for (const [text, ...blocks] of cases.parts) assert.deepEqual(notation(text), blocks);
});

test("technical text stays as typed", () => {
  for (const text of cases.unchanged) assert.equal(notation(text).join("\n"), text);
});

test("a search marks a word in any form", () => {
  const finds = ([words, text]) => hits(plainText(text), [fold(words)]).length > 0;
  for (const one of cases.found) assert.ok(finds(one), String(one));
  for (const one of cases["not found"]) assert.ok(!finds(one), String(one));
  assert.deepEqual(pieces("Die Straße, Łódź", wordsOf('STRAS, from:ada "lodz"')), ["Die ", "Straß", "e, ", "Łódź", ""]);
});

test("typed text is shown as it was typed, and comes back to the editor", () => {
  for (
    const text of [
      "<https://a.example|b>",
      "&lt; &amp;amp; <@U1> <!here> <#C2|x>",
      "<s3://a> <b>",
      "&#42; &#124; &amp;#64;",
      "<https://a.example?b&lt;c>",
    ]
  ) {
    assert.equal(plainText(escape(text)), text);
    assert.equal(plainText(escape("```\n" + text + "\n```")), text);
    assert.equal(typed(escape(text)), text);
  }
});

test("the editor gets Slack's markup as one types it", () => {
  const stored = "<@UADAZ9Z9Z9> <#CRANDOMZ9|old> <https://x.example|a &amp; b> `<http://x.example|x.example>`";
  assert.equal(typed(stored), "@ada #random [a & b](https://x.example) `x.example`");
  assert.deepEqual(mentioned(typed(stored)), ["ada"]);
});

test("an edit keeps the entities of signs, and the clipboard gets plain signs", () => {
  const stored = "*a &#42; b* &#96;c&#96; &#64;ada &amp;#95;\n| d &#124; e | f \\| g |";
  assert.equal(escape(editable(stored)), stored);
  assert.equal(typed("a&#95;b `&#95;`"), "a_b `&#95;`");
});

test("the time is linear", () => {
  // At this length, quadratic time would take many seconds.
  for (const piece of cases.hostile) {
    const start = performance.now();
    parse(piece.repeat(200_000 / piece.length));
    assert.ok(performance.now() - start < 5000, piece);
  }
});

test("a text in use is parsed once, however many others pass", () => {
  const before = countParses();
  for (let number = 0; number < 1_000; number += 1) ["in use", `${number} ${"a".repeat(1_000)}`].forEach(partsOf);
  assert.equal(countParses() - before, 1_001);
});
