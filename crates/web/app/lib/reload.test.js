import assert from "node:assert/strict";
import { test } from "node:test";
import { holdPage } from "./reload.js";

const mayClose = () => dispatchEvent(new Event("beforeunload", { cancelable: true }));

test("a held page asks only when it would lose something, also after a return from the history", () => {
  let wouldLose = false;
  const release = holdPage(() => wouldLose);
  assert.ok(mayClose());

  wouldLose = true;
  dispatchEvent(Object.assign(new Event("pagehide"), { persisted: true }));
  assert.ok(!mayClose());

  release();
  assert.ok(mayClose());
});
