import assert from "node:assert/strict";
import { test } from "node:test";
import { codeExcerpt, excerpt, partsAround, readable } from "./excerpt.js";

test("an excerpt shows a hit that lies deep in a text", () => {
  const shown = excerpt(`${"before\n".repeat(500)}Needle ${"after ".repeat(500)}`, ["needle"]);
  assert.match(shown, /^… (before )+Needle (after )+…$/);
  assert.ok(shown.length < 300);
});

test("without a hit it is the beginning, and no emoji is cut in half", () => {
  assert.equal(excerpt("a\nb", ["z"]), "a b");
  assert.match(excerpt(`a${"🎉".repeat(500)}`, []), /^a(🎉)+ …$/u);
});

test("code keeps its lines, and stands with its prose", () => {
  assert.equal(codeExcerpt("a\nb\nc\n  needle\nd\ne\nf", ["needle"]), "…\nc\n  needle\nd\ne\n…");
  const around = (word) => partsAround("one ```a``` two ```b``` three", (part) => part.includes(word));
  assert.deepEqual(["b", "three", "none"].map(around), [
    { prose: "two", code: "```b```" },
    { prose: "three", code: "" },
    { prose: "one", code: "```a```" },
  ]);
});

test("an excerpt shows the cells of a table, and keeps other bars", () => {
  const text = "x | y\n\n| Item | Cost |\n| --- | --- |\n| a\\|b | 5 |";
  assert.equal(excerpt(readable(text), ["cost"]), "x | y Item Cost a|b 5");
});
