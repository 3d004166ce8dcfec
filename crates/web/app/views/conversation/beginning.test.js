import assert from "node:assert/strict";
import { test } from "node:test";
import { newRoot } from "../../../tools/document.js";
import { Gateway } from "../../../tools/gateway.js";
import { h, render } from "../../lib/dom.js";
import { learnChannel } from "../../store/channels.js";

Object.assign(globalThis, { location: new URL("https://chat.example/"), history: { replaceState() {} } });
const { Beginning } = await import("./beginning.js");

test("a channel with older, imported messages names no day of creation", () => {
  new Gateway("general");
  learnChannel({ name: "general", created_by: "ada", created_at: "2026-01-02T10:00:00Z" });
  const tells = (firstAt) => {
    const root = newRoot();
    render(h(Beginning, { channel: "general", firstAt }), root);
    return root.text.includes("created this channel");
  };
  assert.deepEqual([undefined, "2026-01-02T09:59:59Z", "2023-05-01T10:00:00Z"].map(tells), [true, true, false]);
});
