import assert from "node:assert/strict";
import { test } from "node:test";
import { isAnimated, nameOfFile } from "./prepare.js";

test("a file's name becomes an emoji's name", () => {
  const files = ["Party Parrot.GIF", "Grüße v1.2.png", "+1-b's.webp", "開発.png", "plain"];
  assert.deepEqual(files.map((name) => nameOfFile({ name })), ["party_parrot", "grusse_v1_2", "+1-b's", "", "plain"]);
});

test("only a picture with several frames is an animation", () => {
  const is = (text) => isAnimated(Uint8Array.from(text, (sign) => sign.charCodeAt(0)));
  const frame = "!\xf9\x04\0\x0a\0\0\0,pixels";
  const webp = (flags) => `RIFF....WEBPVP8X....${flags}`;
  assert.deepEqual([`GIF89a${frame}${frame}`, "\x89PNG IHDR acTL IDAT", webp("\x12")].filter((one) => !is(one)), []);
  assert.deepEqual([`GIF89a${frame}`, "GIF87a", "\x89PNG IHDR IDAT acTL", webp("\x10"), ""].filter(is), []);
});
