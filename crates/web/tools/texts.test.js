import assert from "node:assert";
import { test } from "node:test";
import { LANGUAGES } from "../app/lib/language.js";
import { english, faultsOf, readLanguage, textsIn, translations } from "./texts.js";
import plugin from "./untranslated.js";

const source = readLanguage("en");

test("en.json has the texts of the sources", () => {
  const isCurrent = JSON.stringify(source) === JSON.stringify(JSON.parse(english()));
  assert.ok(isCurrent, "app/languages/en.json is outdated: run `deno task texts` in web");
});

test("the page offers each language that has a file", () => {
  assert.deepEqual(["en", ...translations()].sort(), LANGUAGES.toSorted());
});

for (const tag of translations()) {
  const texts = readLanguage(tag);
  test(`${tag}.json has known keys, with their placeholders, tags and plural forms`, () => {
    const faults = Object.entries(texts).flatMap(([key, entry]) =>
      (Object.hasOwn(source, key) ? faultsOf(tag, source[key], entry) : ["unknown key"]).map((one) => `${key}: ${one}`)
    );
    assert.ok(!faults.length, faults.join("\n"));
  });

  test(`${tag}.json has every text`, () => {
    const missing = Object.keys(source).filter((key) => !texts[key]);
    assert.ok(!missing.length, `${missing.length} texts are missing, such as:\n${missing.slice(0, 10).join("\n")}`);
  });
}

test("texts are found in both kinds of source", () => {
  const keys = (code, path) => textsIn(code, path).map(({ key }) => key);
  const page = `// t("No")\n[...rich('A "b"', {}), x.t(1), plural(f(a, ","), "One",\n"Many")]`;
  assert.deepEqual(keys(page, "a.js"), ['A "b"', "Many"]);
  assert.deepEqual(keys(`language\n.text(\n"A", &[]); language.plural(n, "B", "C", &[])`, "a.rs"), ["A", "C"]);
  assert.throws(() => keys("t(name)", "a.js"), /a.js:1/);
});

test("only a form for exactly one may omit the count", () => {
  const replies = { one: "{count} reply", other: "{count} replies" };
  const forms = { one: "x", other: "{count} y" };
  assert.deepEqual(["de", "fr", "ja"].map((tag) => faultsOf(tag, replies, forms).length), [0, 1, 1]);
  assert.deepEqual(["de", "ja"].map((tag) => faultsOf(tag, replies, "{count} y").length), [1, 0]);
  assert.equal(faultsOf("de", "<b>{name}</b>", "</b>{name}<b>").length, 1);
});

test("the lint finds texts for people, and no names for programs", () => {
  const count = (code) => Deno.lint.runPlugin(plugin, "/app/views/a.js", code).length;
  const bad = ['f("Save")', 'h("b", null, "new")', "f(`${n} files`)", 'day === "Today"', 't("Hi {name}", {})', "t(a)"];
  const good = ['t("Save")', 'h("b", { class: "a b" })', 'key === "Enter"', 'x.closest("a b")', 'f("ArrowUp", "GET")'];
  assert.deepEqual(bad.filter((code) => !count(code)), []);
  assert.deepEqual(good.filter(count), []);
});
