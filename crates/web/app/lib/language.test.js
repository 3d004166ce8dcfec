import assert from "node:assert";
import { test } from "node:test";
import { listed, plural, rich, richPlural, t } from "./language.js";
import { stretch } from "./pseudo.js";

/** Loads the module anew, in a browser whose server gives `response`. */
async function inBrowser(languages, response) {
  const { fetch } = globalThis;
  globalThis.document = { documentElement: {} };
  Object.defineProperty(navigator, "languages", { value: languages, configurable: true });
  Object.defineProperty(globalThis, "localStorage", { value: null, configurable: true });
  globalThis.fetch = () => Promise.resolve(response);
  return await import(`./language.js?${languages}`).finally(() => globalThis.fetch = fetch);
}

test("English needs no file", () => {
  assert.equal(t("Open|state"), "Open");
  assert.equal(t("Remove {name}?", { name: "{name} $&" }), "Remove {name} $&?");
  assert.deepEqual([1, 1200].map((n) => plural(n, "{count} reply", "{count} replies")), ["1 reply", "1,200 replies"]);
  assert.deepEqual([listed([]), listed(["A", "B", "C"]), listed(["A", "B"], 5)], ["", "A, B and C", "A, B and 3 more"]);
});

test("tags call their functions, and values are never parsed", () => {
  const b = (children) => ({ b: children });
  assert.deepEqual(rich("Ask <b>{name}</b>.", { b, name: "<b>x</b>" }), ["Ask ", { b: ["<b>x</b>"] }, "."]);
  assert.deepEqual(richPlural(2, "<b>one</b>", "<b>{count}</b> more", { b }), [{ b: ["2"] }, " more"]);
});

test("a missing or misshapen translation is English", async () => {
  const texts = { Yes: "Oui", No: 5, Empty: "", "{count} days": { one: "{count} jour", other: "{count} jours" } };
  const french = await inBrowser(["nl", "fr-CA", "en"], Response.json(texts));
  assert.deepEqual([french.language, french.locale, document.documentElement.lang], ["fr", "fr-CA", "fr"]);
  assert.deepEqual(["Yes", "No", "Empty", "Other"].map((key) => french.t(key)), ["Oui", "No", "Empty", "Other"]);
  assert.equal(french.plural(0, "{count} day", "{count} days"), "0 jour");
  assert.match(french.plural(1e6, "{count} day", "{count} days"), /jours$/);
  assert.equal(french.plural(0, "{count} file", "{count} files"), "0 files");
});

test("a language that does not load is English", async () => {
  assert.equal((await inBrowser(["de"], new Response("<html>"))).language, "en");
});

test("the pseudo-language keeps placeholders and tags", () => {
  assert.equal(stretch("Remove <a>{name}</a> now?"), "[Réémöövéé <a>{name}</a> ñöw?]");
});
