import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway } from "../../tools/gateway.js";
import { groups } from "./groups.js";
import { mentionsMe } from "./mentions.js";
import { learnPerson } from "./people.js";

test("a guest mentions a person, but no group", () => {
  new Gateway("general");
  groups.value = [{ key: "backend", handle: "backend", joined: true }];
  learnPerson({ handle: "nora", reach: "guest" });
  assert.ok(mentionsMe({ user: "bob", text: "@backend look" }));
  assert.ok(!mentionsMe({ user: "nora", text: "@backend look" }));
  assert.ok(mentionsMe({ user: "nora", text: "@ada look" }));
});
