import assert from "node:assert/strict";
import { test } from "node:test";
import { hue, initials } from "./initials.js";

test("initials are two letters in any script", () => {
  const cases = {
    "Tom Becker": "TB",
    "Inês de Carvalho": "IC",
    "ada": "AD",
    "ada.lovelace": "AL",
    "Ада Лавлейс": "АЛ",
    "Tom (away)": "TA",
    "山田 花子": "山田",
    "山田　花子": "山田",
    "林 花子": "林",
    "aß": "Aß",
    "🎉": "🎉",
    "": "?",
  };
  for (const [name, letters] of Object.entries(cases)) assert.equal(initials(name), letters, name);
});

test("similar handles use all ten hues", () => {
  const hues = new Set(Array.from({ length: 100 }, (_, n) => hue(`user${n}`)));
  assert.deepEqual([...hues].sort(), [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
});
