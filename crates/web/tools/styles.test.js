import assert from "node:assert";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

const APP = new URL("../app/", import.meta.url);

// A sheet that loads on demand stays, so its rules also apply to every later screen.
test("no two sheets define the same class", () => {
  const owners = new Map();
  for (const name of readdirSync(APP, { recursive: true }).filter((name) => name.endsWith(".css"))) {
    for (const [, selector] of readFileSync(new URL(name, APP), "utf8").matchAll(/^(\.[\w-]+) \{$/gm)) {
      assert.equal(owners.get(selector) ?? name, name, `${selector} needs a selector that names its screen.`);
      owners.set(selector, name);
    }
  }
});
