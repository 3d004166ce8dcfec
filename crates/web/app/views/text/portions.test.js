// Tests the cutting of long texts, and the warning for false links.

import assert from "node:assert/strict";
import test from "node:test";
import { parse } from "../../text/parse.js";
import { hostWarning } from "./link.js";
import { folded, foldedCode, portionsOf, slices } from "./portions.js";

const spansOf = (blocks) => blocks.flatMap((block) => block.spans);
const textOf = (blocks) => spansOf(blocks).map((span) => span.text).join("");

test("portions are small, and lose nothing", () => {
  for (const chunk of ["x", "a ", "*a* ", "a\n", "😀", "x😀", "א a ", "- @a\n", "```a```"]) {
    const blocks = parse(chunk.repeat(40_000 / chunk.length));
    const portions = portionsOf(blocks);
    assert.equal(textOf(portions.flat()), textOf(blocks));
    for (const one of portions) {
      assert.ok(one.length <= 40 && spansOf(one).length <= 300 && textOf(one).length <= 4000, chunk);
      assert.ok(textOf(one).isWellFormed());
    }
  }
  assert.deepEqual(slices("a\nb\nc", 2), ["a\nb\n", "c"]);
});

test("a folded text takes about twelve lines, also if its lines wrap or are code", () => {
  const headOf = (text) => folded(parse(text)).head;
  assert.equal(headOf("a line\n".repeat(60)).length, 12);
  assert.equal(headOf(`${"a log line ".repeat(12)}\n`.repeat(60)).length, 6);
  assert.equal(textOf(headOf("word ".repeat(600))).length, 1200);

  const head = headOf(`above\n\`\`\`\n${"code\n".repeat(30)}\`\`\``);
  assert.equal(foldedCode(head, head[1]), "code\n".repeat(11));
});

test("a text of up to twenty lines is not folded", () => {
  const lines = (count) => folded(parse(Array(count).fill("a line").join("\n")));
  assert.deepEqual([lines(20).isLong, lines(20).head.length, lines(21).isLong], [false, 20, true]);
});

test("a label that looks like another host gets the real one, and a file name does not", () => {
  const warning = (label) => hostWarning(label, "https://www.files.example/x");
  for (const label of ["bank.com", "https://setup.py", "setup.py/x", "10.0.0.1", "ban\u200bk.com now"]) {
    assert.equal(warning(label), " (files.example)", label);
  }
  for (const label of ["01.js", "README.md", "v1.2", "files.example/x", "the plan"]) assert.equal(warning(label), "");
});
