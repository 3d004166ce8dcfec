import assert from "node:assert/strict";
import { test } from "node:test";
import { newRoot } from "../../../tools/document.js";
import "../../../tools/gateway.js";
import { h, render } from "../../lib/dom.js";
import { connection, gateways } from "../../store/connection.js";

Object.assign(globalThis, { location: new URL("https://chat.example/"), history: { replaceState() {} } });
const { ConnectionBar } = await import("./connection.js");

test("the only gateway is not offered as another one", () => {
  navigator.onLine = true;
  connection.value = { state: "offline", isDown: true };
  const offers = (names) => {
    const root = newRoot();
    gateways.value = names.map((name) => ({ name, url: `https://${name}.example` }));
    render(h(ConnectionBar), root);
    return root.text.includes("Continue at");
  };
  assert.deepEqual([["a"], ["a", "b"]].map(offers), [false, true]);
});
