import assert from "node:assert/strict";
import { test } from "node:test";
import { isChord } from "./chords.js";

const press = (key, more) => ({ key, ctrlKey: true, metaKey: false, shiftKey: false, altKey: false, ...more });

test("a chord needs exactly its modifiers", () => {
  assert.ok(isChord(press("K", { shiftKey: true }), "Mod+Shift+K", false));
  assert.ok(!isChord(press("K", { shiftKey: true }), "Mod+K", false));
  // Windows reports AltGr as Ctrl and Alt.
  assert.ok(!isChord(press("k", { altKey: true }), "Mod+K", false));
  assert.ok(!isChord(press("f"), "Mod+F", true));
  assert.ok(isChord(press("f", { ctrlKey: false, metaKey: true }), "Mod+F", true));
});

test("a chord works on German, Russian and Dvorak keyboards", () => {
  assert.ok(isChord(press("/", { shiftKey: true, code: "Digit7" }), "Mod+/", false));
  assert.ok(isChord(press("л", { code: "KeyK" }), "Mod+K", false));
  assert.ok(!isChord(press("t", { code: "KeyK" }), "Mod+K", false));
});
