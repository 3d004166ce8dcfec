import assert from "node:assert/strict";
import { test } from "node:test";
import { nameAndTitle, withTitle } from "./names.js";

test("a text that makes a valid name needs no title", () => {
  const cases = { "# Design Thinking": "design-thinking", "＃ｄｅｖ　２": "dev-2", "a_b": "a_b", "": "" };
  for (const [typed, name] of Object.entries(cases)) assert.deepEqual(nameAndTitle(typed), { name, title: "" });
});

test("any other text is the title, and gives an ASCII name", () => {
  const cases = { "Büro": "buro", "Größe & Maß": "grosse-mass", "L’équipe": "lequipe", "QAチーム": "qa" };
  for (const [title, name] of Object.entries(cases)) assert.deepEqual(nameAndTitle(`#${title}`), { name, title });
  const names = ["開発チーム", "開発チーム", "営業1課", "🎉"].map((title) => nameAndTitle(title).name);
  for (const name of names) assert.match(name, /^ch-[a-z0-9]{1,5}$/);
  assert.equal(new Set(names).size, 3);
});

test("a rename keeps a typed title, and the old name if the text has no Latin letters", () => {
  assert.deepEqual(withTitle({ name: "開発" }, "dev"), { name: "dev", title: "開発" });
  assert.deepEqual(withTitle({ name: "Büro", title: "Haus" }, "dev"), { name: "buro", title: "Haus" });
  assert.deepEqual(withTitle({ topic: "ü" }, "dev"), { topic: "ü" });
});
