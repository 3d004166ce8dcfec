import assert from "node:assert/strict";
import { test } from "node:test";
import { faultOf, readPoll, tidied } from "./words.js";

const PLAIN = { multiple: false, anonymous: false };
const TO_GO = { question: "To go?", options: ["a", "b"], ...PLAIN };

test("the parts of a poll stand in quotes or on lines, and no word is lost", () => {
  for (const words of ['"To go?" "a" "b"', "„To go?“ “a” « b »", "「To go?」「a」「b」", "To go?\na\n\nb"]) {
    assert.deepEqual(readPoll(words), TO_GO);
  }
  for (const question of ["", 'Is "a" or "b" better?', 'Use "git push" --force?!  Or not']) {
    assert.deepEqual(readPoll(question), { question, options: [], ...PLAIN });
  }
});

test("commas and the flags of Matterpoll may stand beside the quotes", () => {
  assert.deepEqual(readPoll('"To go?", "a","b" --progress --votes=1 --anonymous-creator'), TO_GO);
  assert.deepEqual(readPoll('"To go?" "a" "b" --anonymous'), { ...TO_GO, anonymous: true });
  assert.deepEqual(readPoll('—votes=0 "To go?" "a" "b"'), { ...TO_GO, multiple: true });
});

test("the page refuses the options that the server would refuse", () => {
  assert.equal(faultOf("?", tidied(["a", "", "🌷".repeat(80)])), undefined);
  for (const odd of [["a", " "], ["a b", "a\tb "], ["a", "b".repeat(81)], [..."abcdefghijk"]]) {
    assert.ok(faultOf("?", tidied(odd)), odd.join());
  }
});
