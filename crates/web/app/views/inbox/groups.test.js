import assert from "node:assert/strict";
import { test } from "node:test";
import { groupsOf, shownOf } from "./groups.js";

const item = (id, reason, thread) => ({ id, channel: "general", reason, thread });

test("a thread has one card, which is named for its mention", () => {
  const items = [
    item("6", "reminder", "1"),
    item("5", "reply", "1"),
    item("4", "mention"),
    item("3", "mention", "1"),
    item("1", "keyword"),
  ];
  assert.deepEqual(groupsOf(items).map(({ reason, ids }) => `${reason} ${ids}`), [
    "reminder 6",
    "mention 1,3,5",
    "mention 4",
  ]);
});

test("later replies never hide a mention in its card", () => {
  const [group] = groupsOf([..."543"].map((id) => item(id, "reply", "1")).concat(item("2", "mention", "1")));
  assert.deepEqual(shownOf(group, 2), ["2", "4", "5"]);
});
