import assert from "node:assert/strict";
import { test } from "node:test";
import { partsOf } from "./parse.js";
import { mentioned, plainText } from "./plain.js";
import { withTables } from "./tables.js";

const links = (text) => withTables(partsOf(text)).flatMap(({ spans }) => spans.flatMap(({ link }) => link || []));

test("www and mail addresses are links, and read as they were typed", () => {
  const text = "(www.example.com/a_(b)?c=1), example.com/docs 連絡はbob.o'k+x@mail.example.comへ @ada";
  assert.deepEqual(links(text), ["https://www.example.com/a_(b)?c=1", "mailto:bob.o'k+x@mail.example.com"]);
  assert.deepEqual([plainText(text), mentioned(text)], [text, ["ada"]]);
  assert.deepEqual(links("a|*WWW.b.example*\n-|-\nc@d.example.|e"), ["https://WWW.b.example", "mailto:c@d.example"]);
  assert.deepEqual(links("[www.a.example](https://b.example)"), ["https://b.example"]);
});

test("technical text gets no link", () => {
  const texts = "git@a.example:b/c.git logo@2x.png react@18.2.0 @omar@social.example ada@host `a@b.example` www.conf " +
    "awww.so.cute /var/www.a.example postgres://ada:secret@db.example www.bank.example:1@other.example éa@b.example";
  for (const text of texts.split(" ")) assert.deepEqual(links(text), [], text);
});
