import assert from "node:assert";
import { test } from "node:test";
import { added, conversationMoved, removed, sectionMoved } from "./layout.js";

const START = ["favourites", "channels", "direct"].map((id) => ({ id, name: null, channels: [], folded: false }));

/** Each change is applied twice, as after a lost response. */
const after = (...changes) =>
  changes.reduce((all, change) => change(change(all)), START).map(({ id, channels }) => [id, ...channels].join(" "));

test("a conversation stands in one section, at the chosen place", () => {
  const filled = [added("a", "A"), conversationMoved("x", "favourites"), conversationMoved("y", "a")];
  assert.deepEqual(after(...filled, conversationMoved("x", "a", "y")), ["favourites", "a x y", "channels", "direct"]);
  assert.deepEqual(after(...filled, conversationMoved("y", "direct")), ["favourites x", "a", "channels", "direct"]);
});

test("a change whose section another device has removed does nothing", () => {
  const changes = [conversationMoved("x", "favourites"), added("a", "A"), removed("a")];
  assert.deepEqual(after(...changes, conversationMoved("x", "a"), sectionMoved("a")), after(...changes));
});

test("a section moves before another one, or to the end", () => {
  assert.deepEqual(after(sectionMoved("direct", "channels")), ["favourites", "direct", "channels"]);
  assert.deepEqual(after(sectionMoved("favourites")), ["channels", "direct", "favourites"]);
  assert.deepEqual(after(sectionMoved("channels", "channels")), after());
});
