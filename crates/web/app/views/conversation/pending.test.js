import assert from "node:assert/strict";
import { test } from "node:test";
import { clipboard } from "../../../tools/clipboards.js";
import { newRoot } from "../../../tools/document.js";
import "../../../tools/gateway.js";
import { h, render } from "../../lib/dom.js";
import { draft } from "../../store/drafts.js";
import { escape } from "../../text/escape.js";
import { pasted } from "../composer/paste.js";

// The views read these when they are loaded.
globalThis.location = new URL("https://chat.example/");
globalThis.history = { replaceState() {} };
const { PendingRow } = await import("./pending.js");

const text = "*bold* and &#42;pasted&#42;";
const nodesIn = (node) => [node, ...node.childNodes.flatMap(nodesIn)];

function press(label) {
  const root = newRoot();
  render(h(PendingRow, { entry: { id: "1", channel: "general", user: "ada", at: 0, state: "failed", text } }), root);
  nodesIn(root).find((node) => node.localName === "button" && node.text === label).dispatchEvent(new Event("click"));
}

test("a message that returns to the draft keeps its formats and its plain signs", () => {
  press("Edit");
  assert.equal(escape(draft({ channel: "general" }).text), text);
});

test("a copied message is pasted with its formats and its plain signs", async () => {
  const copied = await new Promise((resolve) => {
    navigator.clipboard = { writeText: (plain) => new Promise(() => resolve(plain)) };
    press("Copy text");
  });
  assert.equal(copied, "*bold* and *pasted*");

  const edit = pasted({ value: "", selectionStart: 0, selectionEnd: 0 }, clipboard({ "text/plain": copied }));
  assert.equal(escape(edit.text), text);
});
