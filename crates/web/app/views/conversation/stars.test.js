import assert from "node:assert/strict";
import { test } from "node:test";
import { newRoot } from "../../../tools/document.js";
import { Gateway, settle } from "../../../tools/gateway.js";
import { h, render } from "../../lib/dom.js";

Object.assign(globalThis, { location: new URL("https://chat.example/"), history: { replaceState() {} } });
const { hearEvent } = await import("../../store/events.js");
const { message } = await import("../../store/messages.js");
const { StarsLink } = await import("./stars.js");

/** Draws the link of a channel with two starred messages, of which the web app has loaded the second. */
async function header(channel, isAtStart) {
  const gateway = new Gateway(channel);
  const [old, loaded] = ["old", "new"].map((text) => gateway.post("bob", { text, starred_by: ["bob"] }));
  message(loaded.id);
  await settle();
  await gateway.requests[0].answer();

  const root = newRoot();
  const window = { value: { ids: [loaded.id], isAtStart, isAtEnd: true } };
  render(h(StarsLink, { reader: { timeline: { channel, window } } }), root);
  await settle();
  return { gateway, root, old };
}

test("the header counts stars that are not loaded, and follows their events without a request", async () => {
  const { gateway, root, old } = await header("long", false);
  assert.equal(root.text, "1+");
  await gateway.requests[0].answer({ status: 200, body: { messages: gateway.messages, has_more: false } });
  assert.equal(root.text, "2");

  const steps = [["unstarred", [], "1"], ["starred", ["cy"], "2"], ["deleted", ["cy"], "1"]];
  for (const [change, starred_by, count] of steps) {
    hearEvent({ type: `message_${change}`, message: { ...old, starred_by } });
    await settle();
    assert.deepEqual([root.text, gateway.requests], [count, []]);
  }
});

test("a conversation that is loaded whole needs no request", async () => {
  const { gateway, root } = await header("short", true);
  assert.deepEqual([root.text, gateway.requests], ["1", []]);
});
