import assert from "node:assert/strict";
import { test } from "node:test";
import "../../../tools/document.js";
import "../../../tools/gateway.js";

Object.assign(globalThis, { location: new URL("https://chat.example/"), history: { replaceState() {} } });
const { TermsFields } = await import("./fields.js");

test("the picker stands under the choice that it belongs to", () => {
  const choice = { where: "chosen", channels: ["picked"], days: 30 };
  assert.match(
    JSON.stringify(TermsFields({ name: "Desk", choice })),
    /Chosen conversations.*picked.*Public channels only/,
  );
});
