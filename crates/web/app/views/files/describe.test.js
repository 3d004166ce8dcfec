import assert from "node:assert/strict";
import { test } from "node:test";
import { BOX, cropOf, fit, kindOf, showFacts, showSize, voiceSeconds } from "./describe.js";
import { voiceName } from "./voice-name.js";

test("a size has at most three digits", () => {
  const sizes = [0, 999, 1_000, 999_499, 999_500, 9_949_000, 9_960_000, 2 ** 30];
  assert.deepEqual(sizes.map(showSize), ["0 B", "999 B", "1 kB", "999 kB", "1.0 MB", "9.9 MB", "10 MB", "1.1 GB"]);
  const facts = ["a.pdf", ".env", "v1.2 of the plan"].map((name) => showFacts({ name, size: 5 }));
  assert.deepEqual(facts, ["PDF · 5 B", "5 B", "5 B"]);
});

test("only safe images and served types are shown", () => {
  const files = [
    { type: "image/png", width: 8_000, height: 8_000 },
    { type: "image/png", width: 8_001, height: 8_000 },
    { type: "video/webm" },
    { type: "audio/x-m4a" },
    { type: "audio/mpegurl" },
  ];
  assert.deepEqual(files.map(kindOf), ["image", "other", "video", "audio", "other"]);
});

test("an image keeps its shape, and never vanishes", () => {
  assert.deepEqual(fit({ width: 400, height: 800 }, BOX), { width: 150, height: 300 });
  assert.deepEqual(fit({ width: 20, height: 10 }, BOX), { width: 20, height: 10 });
  assert.deepEqual(fit({ width: 60_000, height: 1 }, BOX), { width: 340, height: 1 });
});

test("a name tells a voice message and a document", () => {
  const name = voiceName(59.6, "audio/webm;codecs=opus");
  assert.deepEqual([name, voiceSeconds({ name })], ["Voice message (1m00s).weba", 60]);
  const kind = (name, type = "application/octet-stream") => kindOf({ name, type });
  assert.deepEqual([kind(name, "audio/webm"), kind(name), kind("talk.weba", "audio/webm")], [
    "voice",
    "other",
    "audio",
  ]);
  assert.deepEqual(["a.PDF", "A.LOG", "Makefile", "catalog"].map((name) => kind(name)), [
    "pdf",
    "text",
    "text",
    "other",
  ]);
});

test("only a very tall image is cropped", () => {
  assert.deepEqual(fit(cropOf({ width: 1_200, height: 9_000 }), BOX), { width: 240, height: 300 });
  assert.deepEqual(fit(cropOf({ width: 390, height: 844 }), BOX), { width: 139, height: 300 });
});
