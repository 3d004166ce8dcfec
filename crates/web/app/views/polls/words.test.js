import assert from "node:assert/strict";
import { test } from "node:test";
import { faultOf, readPoll, tidied } from "./words.js";

test("the parts of a poll stand in quotes or on lines, and no word is lost", () => {
  for (const words of ['"To go?" "a" "b"', "„To go?“ “a” « b »", "「To go?」「a」「b」", "To go?\na\n\nb"]) {
    assert.deepEqual(readPoll(words), { question: "To go?", options: ["a", "b"] });
  }
  for (const question of ["", 'Is "a" or "b" better?']) assert.deepEqual(readPoll(question), { question, options: [] });
});

test("the page refuses the options that the server would refuse", () => {
  assert.equal(faultOf("?", tidied(["a", "", "🌷".repeat(80)])), undefined);
  for (const odd of [["a", " "], ["a b", "a\tb "], ["a", "b".repeat(81)], [..."abcdefghijk"]]) {
    assert.ok(faultOf("?", tidied(odd)), odd.join());
  }
});
