import assert from "node:assert/strict";
import { test } from "node:test";
import { settle } from "../../tools/gateway.js";
import { storage } from "../../tools/storage.js";
import { connection } from "./connection.js";
import { joined } from "./joined.js";
import { timelines } from "./timelines.js";

Object.defineProperty(globalThis, "location", { value: new URL("http://localhost/") });
globalThis.history = { replaceState() {} };
const { followAccess, restoreSnapshot, saveSnapshot } = await import("./snapshot.js");
const { later } = await import("./later.js");

const PRIVATE = "G".padEnd(21, "A");
const KEYS = ["general", "news", PRIVATE];
const YESTERDAY = Date.now() - 86_400_000;
const kept = () => storage["lockstep:snapshot"];

/** @param {string} reach */
function restore(reach) {
  const items = KEYS.map((channel, at) => ({ id: `1700000000.00000${at}`, channel, user: "bob", text: "hello" }));
  const channels = KEYS.map((name) => ({ name }));
  storage["lockstep:snapshot"] = JSON.stringify({
    format: 1,
    at: YESTERDAY,
    session: { user: "ada", cluster: "closed", account: true, reach },
    joined: KEYS,
    channels,
    unread: [],
    people: [],
    inbox: { items },
    mirror: { conversations: channels, inbox: { items } },
    lists: items.map((message) => ({ channel: message.channel, messages: [message] })),
  });
  restoreSnapshot();
}

test("the end of access erases a conversation, without a timer", async () => {
  followAccess();
  for (const [reach, left] of [["team", ["general", "news"]], ["guest", ["general"]]]) {
    restore(reach);
    joined.value = new Set(["general"]);
    await settle();

    assert.deepEqual(KEYS.filter((key) => kept().includes(key)), left);
    assert.deepEqual([...timelines.values()].map(({ channel }) => channel), left);
  }
});

test("a visit without a network does not make the snapshot younger", () => {
  restore("team");
  saveSnapshot();
  assert.equal(JSON.parse(kept()).at, YESTERDAY);

  connection.value = { state: "live" };
  saveSnapshot();
  assert.ok(JSON.parse(kept()).at > YESTERDAY);
});

test("a reload remembers whether the server has reminders, and keeps none of them", () => {
  for (const lists of [{ saved: ["1700000000.000000"], reminders: [] }, null]) {
    restore("team");
    later.value = lists;
    saveSnapshot();
    later.value = null;
    restoreSnapshot();

    assert.deepEqual(later.value, lists && { saved: [], reminders: [], has_more: false });
  }
});
