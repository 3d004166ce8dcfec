import assert from "node:assert/strict";
import test from "node:test";
import { parse } from "./parse.js";
import { COLUMNS_MAX, ROW_LENGTH_MAX, withTables } from "./tables.js";

const textOf = (spans) => spans.map(({ text }) => text).join("");
const shown = (text) => withTables(parse(text)).map(({ cells, spans }) => cells?.map(textOf) ?? textOf(spans));

test("a table has outer bars or none, and ends at a line without a bar", () => {
  for (const text of ["| a | b |\n|---|---|\n| 1 | 2 |\nend", "a | b\n--- | ---\n1 | 2\nend"]) {
    assert.deepEqual(shown(text), [["a", "b"], ["1", "2"], "end"]);
  }
  assert.deepEqual(withTables(parse("a|b|c\n:--|:-:|--:"))[0].table.aligns, ["start", "center", "end"]);
});

test("bars in code, in links and with escapes split nothing", () => {
  const row = "| `a|b` | <https://x.example|c> | d \\| e | f &#124; g |";
  assert.deepEqual(shown(`|1|2|3|4|\n|-|-|-|-|\n${row}`)[1], ["a|b", "c", "d | e", "f | g"]);
});

test("a row has the header's number of cells, and hides no text", () => {
  assert.deepEqual(shown("|a|b|\n|-|-|\n|1|\n|1|2|3|\n|").slice(1), [["1", ""], ["1", "2 | 3"], ["", ""]]);
});

test("other lines with bars stay lines", () => {
  const wide = (cell) => Array(COLUMNS_MAX + 1).fill(cell).join("|");
  const long = "a".repeat(ROW_LENGTH_MAX);
  for (
    const text of ["ls | wc\nls | wc", "a|b|c\n--|--", "a|b\n-:-|--", `${wide("a")}\n${wide("--")}`, `${long}|b\n--|--`]
  ) {
    assert.deepEqual(shown(text), text.split("\n"));
  }
});
