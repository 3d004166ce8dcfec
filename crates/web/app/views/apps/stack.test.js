import assert from "node:assert/strict";
import { test } from "node:test";
import { afterSubmission, withView } from "./stack.js";

const update = (action, id, version = 0) => ({ action, version, view: { id, root_view_id: "root" } });
const [root, top] = [update("open", "root"), update("push", "top")];

test("a submission closes its view, or all views", () => {
  const stack = withView([root], top);
  assert.deepEqual(afterSubmission(stack, "top", { view_action: "close" }), [root]);
  assert.deepEqual(afterSubmission(stack, "top", { view_action: "clear" }), []);
});

test("late news neither undoes an update, nor reopens a modal, nor closes the next one", () => {
  const [loading, done, next] = [update("update", "root", 1), update("update", "root", 2), update("open", "next")];
  assert.deepEqual(afterSubmission(withView([root], done), "root", { view_action: "update", view: loading }), [done]);
  assert.deepEqual(afterSubmission([done], "root", {}), [done]);
  assert.deepEqual([top, done].reduce(withView, []), []);
  assert.deepEqual(afterSubmission([next], "root", { view_action: "clear" }), [next]);
});
