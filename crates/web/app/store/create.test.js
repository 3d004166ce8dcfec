import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway, settle } from "../../tools/gateway.js";
import { storage } from "../../tools/storage.js";
import { endPauses } from "../api/retry.js";
import { create } from "./create.js";

test("a creation that the user repeats after lost answers and a reload takes effect once", async () => {
  const gateway = new Gateway("general");
  const remind = (run) => run("/v1/reminders", { text: "stand-up" });
  const failure = assert.rejects(remind(create), /not responding/);
  await settle();
  while (gateway.requests.length) {
    gateway.requests[0].run();
    await gateway.requests[0].lose();
    endPauses();
    await settle();
  }
  await failure;
  assert.doesNotMatch(JSON.stringify(storage), /stand-up/);

  const reloaded = await import("./create.js?again");
  for (const count of [1, 2]) {
    await Promise.all([remind(reloaded.create), settle().then(() => gateway.requests[0].answer())]);
    assert.equal(gateway.messages.length, count);
  }
});
