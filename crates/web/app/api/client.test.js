import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway, settle } from "../../tools/gateway.js";
import { create, endPauses } from "./client.js";

test("a creation that the user repeats after lost answers takes effect once", async () => {
  const gateway = new Gateway("general");
  const remind = () => create("/v1/reminders", { text: "stand-up" });
  const failure = assert.rejects(remind(), /does not answer/);
  await settle();
  while (gateway.requests.length) {
    gateway.requests[0].run();
    await gateway.requests[0].lose();
    endPauses();
    await settle();
  }
  await failure;

  for (const count of [1, 2]) {
    await Promise.all([remind(), settle().then(() => gateway.requests[0].answer())]);
    assert.equal(gateway.messages.length, count);
  }
});
