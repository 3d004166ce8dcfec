import assert from "node:assert/strict";
import { test } from "node:test";
import { isEmojiName } from "../text/emoji-names.js";
import { isAnimated, nameOfFile, toName } from "./prepare.js";

test("a file's name becomes an emoji's name", () => {
  const files = ["Party Parrot.GIF", "Grüße v1.2.png", "+1-b's.webp", "開発.png", "plain"];
  assert.deepEqual(files.map((name) => nameOfFile({ name })), [
    "party_parrot",
    "grüße_v1_2",
    "+1-b's",
    "開発",
    "plain",
  ]);
});

test("a name has one spelling in each script, and no invisible letter", () => {
  const typed = ["ok_確認中", "ПРИВЕТ", "Gro\u0308ße", "か\u3099", "नमस्ते", "ta\u034fda\u3164", "🎉!"];
  assert.deepEqual(typed.map(toName), ["ok_確認中", "привет", "größe", "が", "नमस्ते", "tada", ""]);
});

test("a name that is too long in bytes is refused, and not cut", () => {
  assert.deepEqual([0, 26, 27].map((count) => isEmojiName(toName("了".repeat(count)))), [false, true, false]);
});

test("only a picture with several frames is an animation", () => {
  const is = (text) => isAnimated(Uint8Array.from(text, (sign) => sign.charCodeAt(0)));
  const frame = "!\xf9\x04\0\x0a\0\0\0,pixels";
  const webp = (flags) => `RIFF....WEBPVP8X....${flags}`;
  assert.deepEqual([`GIF89a${frame}${frame}`, "\x89PNG IHDR acTL IDAT", webp("\x12")].filter((one) => !is(one)), []);
  assert.deepEqual([`GIF89a${frame}`, "GIF87a", "\x89PNG IHDR IDAT acTL", webp("\x10"), ""].filter(is), []);
});
