import assert from "node:assert/strict";
import { test } from "node:test";
import { withUsernames } from "./typed-names.js";

const people = Object.entries({
  priya: "Priya Raman",
  pshah: "Priya Shah",
  ines: "Inês Carvalho",
  jonas: "Jonas Weidel",
  cexole: "Bacese Mirafe",
  akim: "Alex Kim",
  alex: "Alex Kim",
  anna: "Anna Meier",
  kob: "Kate O'Brien",
  tanaka: "田中 太郎",
  lena: "Лена Иванова",
  ada: null,
}).map(([handle, display_name]) => ({ handle, display_name }));
people.push({ handle: "kate", display_name: "Jonas Weidel", disabled: true });

function assertSent(cases) {
  for (const [typed, text = typed] of cases) {
    assert.deepEqual(withUsernames(typed, people), { text, unknown: [], ambiguous: [] });
  }
}

test("the longest name becomes its username, whatever its case and accents", () =>
  assertSent([
    ["@Priya Shah can you take it?", "@pshah can you take it?"],
    ["@Priya shah, @priya raman.", "@pshah, @priya."],
    ["@Inês Carvalho and @ines carvalho and @Ine\u0302s ping", "@ines and @ines and @ines ping"],
    ["@Jonas Weidel fyi", "@jonas fyi"],
    ["*@Bacese Mirafe*'s, _@Inês Carvalho_ (@Kate O’Brien)", "*@cexole*'s, _@ines_ (@kob)"],
    ["@Priya Shah/@Jonas", "@pshah/@jonas"],
    ["@лена иванова привет", "@lena привет"],
    ["＠田中太郎さん、@田中さん、@adaさん", "＠tanakaさん、@tanakaさん、@adaさん"],
  ]));

test("a username stays, and a name ends with a word and within its line", () =>
  assertSent([["@priya ping @alex and @kate"], ["@priya\nShah"], ["@priya Shahs"], ["@anna Meier-Schmidt"]]));

test("code, links, addresses, groups and times are no names", () =>
  assertSent([
    ["`@Priya Shah` and\n```\n@Inês\n```"],
    ["https://example.org/@Jonas [@Inês](https://example.org) me@Jonas.example @Jonas/tools"],
    ["@channel @Here @5pm @ noon"],
  ]));

test("a name of nobody or of several people is reported, and stays", () => {
  const text = "@backend @Zoë @jonas.w, ask @Alex Kim or @Priya";
  assert.deepEqual(withUsernames(text, people), {
    text,
    unknown: ["backend", "Zoë", "jonas.w"],
    ambiguous: [{ name: "Alex Kim", handles: ["akim", "alex"] }, { name: "Priya", handles: ["priya", "pshah"] }],
  });
});

test("a display name takes no mention from a username", () => {
  const text = "@ada please review";
  assert.deepEqual(withUsernames(text, [...people, { handle: "mallory", display_name: "ada please" }]), {
    text,
    unknown: [],
    ambiguous: [{ name: "ada please", handles: ["ada", "mallory"] }],
  });
});

test("the name of a removed or unknown person mentions nobody else", () => {
  const team = [
    { handle: "jweidel", display_name: "Jonas Weidel", disabled: true },
    { handle: "jberg", display_name: "Jonas Berg" },
    { handle: "wei", display_name: "王 伟" },
  ];
  assert.deepEqual(withUsernames("@Jonas Weidel, @王芳, @Jonas, @王伟", team), {
    text: "@Jonas Weidel, @王芳, @jberg, @wei",
    unknown: ["Jonas Weidel", "王芳"],
    ambiguous: [],
  });
});
