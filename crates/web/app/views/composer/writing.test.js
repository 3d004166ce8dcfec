import assert from "node:assert/strict";
import { test } from "node:test";
import { codeBlock, continueList, link, markLines, wrap } from "./format.js";
import { MATCH, ranked, tokenAtEnd } from "./rank.js";

/** « and » mark the selection. */
function edited(marked, change, ...more) {
  const value = marked.replace(/[«»]/g, "");
  const edit = change({ value, selectionStart: marked.indexOf("«"), selectionEnd: marked.indexOf("»") - 1 }, ...more);
  if (!edit) return undefined;
  const text = value.slice(0, edit.from) + edit.text + value.slice(edit.to);
  const [from, to] = edit.select ?? Array(2).fill(edit.from + edit.text.length);
  return `${text.slice(0, from)}«${text.slice(from, to)}»${text.slice(to)}`;
}

test("a sign goes around the words, and away again", () => {
  assert.equal(edited("a «big »dog", wrap, "*"), "a *«big»* dog");
  assert.equal(edited("a *«big»* dog", wrap, "*"), "a «big» dog");
  assert.equal(edited("a «»", wrap, "_"), "a _«»_");
  assert.equal(edited("a _b«»_", wrap, "_"), "a _b_«»");
  assert.equal(edited("«a\n\nb»", wrap, "*"), "*a*\n\n*b*«»");
});

test("lines become lists, quotes, code and links", () => {
  assert.equal(edited("x\n«a\n- b\n»y", markLines, "numbers"), "x\n«1. a\n2. b»\ny");
  assert.equal(edited("> a«»", markLines, "quote"), "a«»");
  assert.equal(edited("«»\nb", markLines, "bullets"), "- «»\nb");
  assert.equal(edited("run «ls» now", codeBlock), "run \n```\n«ls»\n```\n now");
  assert.equal(edited("«docs»", link), "[docs](«https://»)");
});

test("a list continues, and an empty item ends it", () => {
  assert.equal(edited("  9. a«»", continueList), "  9. a\n  10. «»");
  assert.equal(edited("- a\n- «»", continueList), "- a\n«»");
  assert.equal(edited("-1 from me«»", continueList), undefined);
});

test("a surname narrows the suggestions, and other words end them", () => {
  const people = [{ name: "bk", title: "Bob King", nearness: 0 }, { name: "bm", title: "Bob Müller", nearness: 0 }];
  const found = (text) => ranked(people, tokenAtEnd(text).typed).map(({ name }) => name);
  assert.deepEqual([found("hi @Bob Mu"), found("hi @bob see"), tokenAtEnd("hi @bob ")], [["bm"], [], undefined]);
});

test("smileys, addresses, times and code bring no suggestions", () => {
  for (const text of ["fun :D", "so :p", "ha :DD", ":-)", "at 10:30", "ada@exa", "C#", "`@a", "```\n@a", "a/#b"]) {
    assert.equal(tokenAtEnd(text), undefined, text);
  }
  assert.deepEqual(tokenAtEnd("詳細は＃開発"), { sign: "#", typed: "開発", from: 3 });
  assert.deepEqual(tokenAtEnd("请＠om"), { sign: "@", typed: "om", from: 1 });
  assert.deepEqual(tokenAtEnd("はい、：了"), { sign: ":", typed: "了", from: 3 });
  assert.deepEqual(tokenAtEnd("ja :grö"), { sign: ":", typed: "grö", from: 3 });
  assert.equal(tokenAtEnd("状況:確認中"), undefined);
  assert.deepEqual(tokenAtEnd("hi @"), { sign: "@", typed: "", from: 3 });
  assert.deepEqual(tokenAtEnd("ok :+1"), { sign: ":", typed: "+1", from: 3 });
});

test("the exact handle comes first, then near people, then matches inside a word", () => {
  const people = [["atom", "", 3], ["anna", "Anna Tomlin", 2], ["tomas", "", 0], ["tom", "", 0], ["bob", "", 3]];
  const found = ranked(people.map(([name, title, nearness]) => ({ name, title, nearness })), "Tom");
  assert.deepEqual(found.map(({ name }) => name), ["tom", "anna", "tomas", "atom"]);
  assert.equal(found[0].match, MATCH.exact);
});
