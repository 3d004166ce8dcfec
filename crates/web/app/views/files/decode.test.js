import assert from "node:assert/strict";
import { test } from "node:test";
import { encodingOf, rowsOf, textOf } from "./decode.js";

const bytes = (text) => Uint8Array.from(text, (sign) => sign.charCodeAt(0));
const utf8 = (text) => new TextEncoder().encode(text);
const shown = (given) => encodingOf(given) && textOf(given, encodingOf(given));

test("the encoding is guessed, and other data is no text", () => {
  const files = [utf8("Grüße"), utf8("\ufeffGrüße"), bytes("Gr\xfc\xdfe"), bytes("\xff\xfeG\0r\0\xfc\0\xdf\0e\0")];
  assert.deepEqual(files.map(shown), Array(4).fill("Grüße"));
  assert.equal(shown(Uint8Array.of(...utf8("äöü"), 0xff, 0x21)), "äöü\ufffd!");
  assert.equal(shown(bytes("PK\x03\x04\0\0")), null);
  assert.equal(shown(bytes("\x1b[1;31mfailed\x1b[0m\r\n")), "failed\n");
});

test("a part shows no half of a letter or of a line", () => {
  const part = utf8("first line\nsecond ü").subarray(0, -1);
  assert.equal(encodingOf(part), "utf-8");
  assert.equal(textOf(part, "utf-8", "end"), "first line\n");
  assert.equal(textOf(utf8("üü").subarray(0, -1), "utf-8", "end"), "ü");
  assert.equal(textOf(utf8("ü\nthe last line").subarray(1), "utf-8", "start"), "the last line");
});

test("rows keep quoted separators, quotes and line breaks", () => {
  assert.deepEqual(rowsOf('a;"b,c,d";\n"1\n2";"say ""hi""";5" disk\n', 9), [["a", "b,c,d", ""], [
    "1\n2",
    'say "hi"',
    '5" disk',
  ]]);
  assert.deepEqual(rowsOf('a\tb\n"open\t', 9), [["a", "b"], ['"open', ""]]);
  assert.deepEqual(rowsOf("a\n\nb\nc", 3), [["a"], [""], ["b"]]);
});

test("the guess for other bytes than UTF-8 follows the language", () => {
  const csv = bytes("\x96\xbc\x91\x4f,\x8e\x52\x93\x63\n");
  assert.equal(textOf(csv, encodingOf(csv, "ja")), "名前,山田\n");
  assert.equal(encodingOf(csv, "de"), "windows-1252");
  assert.equal(encodingOf(utf8("名前"), "ja"), "utf-8");
  assert.equal(encodingOf(bytes("caf\xe9, th\xe9\n"), "ja"), "windows-1252");
});
