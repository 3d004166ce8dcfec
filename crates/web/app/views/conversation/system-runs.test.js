import assert from "node:assert/strict";
import { test } from "node:test";
import { merged } from "./system-runs.js";

const AT = "2027-01-05T12:00:00Z";
const added = (id, user, member, at = AT) => ({ id, at, type: "members_added", user, members: [member], others: 0 });
const shown = (runs) => runs.map(({ user, members }) => `${user}: ${members}`);

test("people who join one after the other make one line", () => {
  assert.deepEqual(shown(merged([added("1", "ada", "ada"), added("2", "bob", "bob")], [])), ["null: ada,bob"]);
});

test("a message, another actor and another day each begin a new line", () => {
  const all = [
    added("1", "ada", "bob"),
    added("3", "ada", "eve"),
    added("4", "eve", "kim"),
    added("5", "eve", "lee", "2027-01-07T12:00:00Z"),
  ];
  assert.deepEqual(shown(merged(all, ["2"])), ["ada: bob", "ada: eve", "eve: kim", "eve: lee"]);
});
