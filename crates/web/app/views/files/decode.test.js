import assert from "node:assert/strict";
import { test } from "node:test";
import { encodingOf, rowsOf, textOf } from "./decode.js";

const bytes = (text) => Uint8Array.from(text, (sign) => sign.charCodeAt(0));
const utf8 = (text) => new TextEncoder().encode(text);
const shown = (bytes, type = "application/octet-stream") => textOf(bytes, encodingOf({ bytes, type }));

test("a byte order mark names the encoding, also against the charset", () => {
  const files = [
    utf8("\ufeffGrüße"),
    bytes("\xff\xfeG\0r\0\xfc\0\xdf\0e\0"),
    bytes("\xfe\xff\0G\0r\0\xfc\0\xdf\0e"),
  ];
  for (const file of files) {
    assert.deepEqual([shown(file), shown(file, "text/plain; charset=windows-1252")], ["Grüße", "Grüße"]);
  }
});

test("without a mark, the gateway's charset counts, or else UTF-8", () => {
  assert.equal(shown(bytes("Gr\xfc\xdfe"), "application/octet-stream; charset=windows-1252"), "Grüße");
  assert.equal(shown(bytes("\x96\xbc\x91\x4f"), 'application/octet-stream;Charset="Shift_JIS"'), "名前");
  assert.equal(shown(utf8("Grüße"), null), "Grüße");
  assert.equal(shown(bytes("caf\xe9!")), "caf\ufffd!");
});

test("a terminal's colours are left out", () => {
  assert.equal(shown(bytes("\x1b[1;31mfailed\x1b[0m\r\n")), "failed\n");
});

test("a part shows no half of a letter or of a line", () => {
  const part = utf8("first line\nsecond ü").subarray(0, -1);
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
