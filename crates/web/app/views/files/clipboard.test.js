import assert from "node:assert/strict";
import { test } from "node:test";
import { clipboard, EXCEL, WORD } from "../../../tools/clipboards.js";
import { pastedFiles } from "./clipboard.js";

const count = (plain, html, ...names) =>
  pastedFiles(clipboard({ "text/plain": plain, "text/html": html }, ...names)).length;

test("a file wins over its name, its path and its address", () => {
  for (
    const text of ["", "a b.pdf", "a b", "/srv/a b.pdf", "C:\\x\\a b.pdf", "file:///a%20b.pdf", "https://a.example/1"]
  ) {
    assert.equal(count(text, "", "a b.pdf"), 1, text);
  }
  assert.equal(count("holiday.jpg", "", "image.png"), 1);
  assert.equal(count("a.txt\rMa\u0308rz.txt", "", "a.txt", "März.txt"), 2);
  assert.equal(count("A beach", '<meta charset="utf-8"><img src="a" alt="A beach">', "image.png"), 1);
});

test("a text wins over its picture", () => {
  for (const types of [WORD, EXCEL]) assert.deepEqual(pastedFiles(clipboard(types, "image.png")), []);
  assert.equal(count("https://a.example", "<table><tr><td>https://a.example</table>", "image.png"), 0);
  assert.equal(count("some words", "", "image.png"), 0);
});
