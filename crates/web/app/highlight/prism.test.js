import assert from "node:assert/strict";
import { test } from "node:test";
import { LANGUAGES } from "./languages.js";

/** Runs the real worker. */
function runs(code, word) {
  const worker = new Worker(new URL("./prism.worker.js", import.meta.url), { type: "module" });
  worker.postMessage({ code, grammars: LANGUAGES.get(word).grammars });
  return new Promise((resolve) => worker.onmessage = ({ data }) => data === "begun" || resolve(data))
    .finally(() => worker.terminate());
}

test("each language loads alone, gives colours, and keeps the text", async () => {
  const code = '<a b="c">\n+ x\n[s]\nFROM y\nk = "v" # 1\nif (f(2)) { color: red; } // <b>\n';
  for (const word of new Map([...LANGUAGES].map(([word, { title }]) => [title, word])).values()) {
    const found = await runs(code, word);
    assert.ok(found.length > 1 && found !== "failed", word);
    assert.equal(found.map(([, text]) => text).join(""), code, word);
  }
});

test("long code has a bounded number of spans", async () => {
  const found = await runs("1,".repeat(5_000), "json");
  assert.ok(found.length <= 2_001);
  assert.equal(found.map(([, text]) => text).join("").length, 10_000);
});
