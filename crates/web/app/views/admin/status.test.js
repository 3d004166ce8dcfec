// Tests of the status of an account.

import assert from "node:assert/strict";
import { test } from "node:test";
import { statusOf } from "./status.js";

test("only an account with a valid link is called invited", () => {
  const [past, future] = ["2026-01-01T00:00:00Z", "2026-01-03T00:00:00Z"];
  for (
    const [user, label] of [
      [{}, "Not invited yet"],
      [{ invitation_expires_at: future }, "Invited"],
      [{ invitation_expires_at: past }, "Invitation expired"],
      [{ invitation_expires_at: past, seen_at: past }, "Active"],
      [{ invitation_expires_at: future, kind: "bot" }, "Active"],
      [{ has_password: true }, "Active"],
      [{ disabled: true, seen_at: past }, "Removed"],
    ]
  ) assert.equal(statusOf(user, Date.parse("2026-01-02T00:00:00Z")).label, label);
});
