// Checks that the view folders import each other in one direction. docs/internals/web-app.md describes the layers.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";

const APP = new URL("../app/", import.meta.url);

/** These folders hold no view, so they import none. */
const BASE = ["api", "install", "lib", "store", "text", "vendor", "worker.js"];

/** The lowest comes first. A folder may import only those before it, also within its layer. */
const LAYERS = {
  basics: ["views/ui", "views/times", "highlight", "views/files", "emoji", "views/people", "views/text"],
  parts: [
    "views/channels",
    "views/cards",
    "views/polls",
    "views/apps",
    "views/call",
    "views/alerts",
    "views/agents",
    "views/composer",
  ],
  messages: ["views/conversation", "views/search", "views/inbox", "views/later"],
  management: [
    "views/account",
    "views/on-call",
    "views/assistants",
    "views/settings",
    "views/cluster",
    "views/machines",
    "views/admin",
  ],
  frame: ["views/shell", "main.js"],
};
const ORDER = Object.values(LAYERS).flat();

const MODULES = readdirSync(APP, { recursive: true }).filter((path) => /(?<!\.test)\.js$/.test(path));

/** @param {string} path in `app` */
const folderOf = (path) => path.split("/", path.startsWith("views/") ? 2 : 1).join("/");

/** It is -1 for all of `BASE`. @param {string} path in `app` */
const heightOf = (path) => ORDER.indexOf(folderOf(path));

/** Static imports, imports on demand, and imports of types. @param {string} path in `app` @returns {string[]} */
function importsOf(path) {
  const code = readFileSync(new URL(path, APP), "utf8");
  const found = code.matchAll(/\b(?:from|import)[\s(]+["`](\.\.?\/[^"`]+)/g);
  return [...found].map(([, address]) => join(dirname(path), address));
}

test("each folder has one place in the layers", () => {
  assert.deepEqual([...new Set(MODULES.map(folderOf))].sort(), [...BASE, ...ORDER].sort());
});

test("no module imports from a higher folder", () => {
  const upward = [];
  for (const path of MODULES) {
    for (const imported of importsOf(path)) {
      if (heightOf(imported) > heightOf(path)) upward.push(`${path} imports ${imported}`);
    }
  }

  assert.ok(!upward.length, `Move the shared code to a lower folder, or pass it as an argument:\n${upward.join("\n")}`);
});
