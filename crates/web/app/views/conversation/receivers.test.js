import assert from "node:assert/strict";
import { isReceiver } from "./receivers.js";

Deno.test("people and channels get forwards, and Lockstep's own bot does not", () => {
  assert.deepEqual([{ handle: "ada" }, {}, { handle: "lockstep:bot" }].map(isReceiver), [true, true, false]);
});
