import assert from "node:assert/strict";
import { test } from "node:test";
import "../../tools/storage.js";
import { link } from "../api/client.js";
import { KeptPeople } from "./kept-people.js";
import { advance, ITEMS_MAX } from "./mirror.js";

const item = (id, channel) => ({ id, channel, reason: "mention" });
const OLD = {
  since: "1",
  conversations: [{ name: "quiet" }, { name: "busy", closed: true }],
  inbox: { items: [item("5", "busy"), item("4", "unjoined"), item("3", "quiet")], levels: { quiet: "all" } },
  groups: ["ops"],
};
const DIFFERENCE = { since: "2", whole: false, conversations: [], inbox: { whole: false, items: [], levels: {} } };
const WHOLE = { ...DIFFERENCE, whole: true, inbox: { whole: true, items: [], levels: {} }, groups: [] };

/** Advances `OLD` with these responses. Null is a refusal. */
async function advanced(...bodies) {
  const queries = [];
  link.carrier = (_, path) => {
    queries.push(path.split("?")[1]);
    const body = structuredClone(bodies.shift());
    return Promise.resolve({ status: body ? 200 : 404, body: body ?? {} });
  };
  return { mirror: (await advance(OLD, {}))?.mirror, queries };
}

test("a difference replaces its conversations, their items, and all items outside the joined ones", async () => {
  const inbox = { ...DIFFERENCE.inbox, items: [item("6", "busy"), item("2", "other")] };
  const { mirror } = await advanced({ ...DIFFERENCE, conversations: [{ name: "busy" }], inbox });

  assert.deepEqual(mirror, {
    since: "2",
    conversations: [{ name: "quiet" }, { name: "busy" }],
    inbox: { items: [item("6", "busy"), item("3", "quiet"), item("2", "other")], levels: { quiet: "all" } },
    groups: ["ops"],
  });
});

test("a whole inbox replaces the old one, also in a difference", async () => {
  const { mirror } = await advanced({ ...DIFFERENCE, inbox: WHOLE.inbox });

  assert.deepEqual(mirror, { ...OLD, since: "2", inbox: WHOLE.inbox });
});

test("the pages of a whole answer count together or not at all", async () => {
  const first = { ...WHOLE, conversations: [{ name: "a" }], next: "a" };
  const { mirror, queries } = await advanced(first, { conversations: [{ name: "b" }], next: null });

  assert.deepEqual(queries, ["since=1", "after=a"]);
  assert.deepEqual([mirror.since, mirror.conversations], ["2", [{ name: "a" }, { name: "b" }]]);
  assert.equal((await advanced(first, null)).mirror, undefined);
});

test("a merged inbox that the server would cut is read whole", async () => {
  const items = Array.from({ length: ITEMS_MAX - 2 }, (_, id) => item(`9${id}`, "other"));
  const { mirror, queries } = await advanced({ ...DIFFERENCE, inbox: { whole: false, items } }, WHOLE);

  assert.deepEqual([queries, mirror.inbox], [["since=1", undefined], WHOLE.inbox]);
});

test("a profile stays only if the answer has confirmed it, or its lookup began later", () => {
  const kept = new KeptPeople((handle) => handle === "later");
  kept.replace({ since: "1", profiles: ["same", "stale", "changed"].map((handle) => ({ handle })) });
  const sent = kept.take().profiles;

  kept.drop("changed");
  kept.expect()([{ handle: "unsent" }]);
  const keepSlow = kept.expect();
  kept.confirm(sent, { since: "2", stale_people: ["stale"] });
  keepSlow([{ handle: "slow" }]);
  kept.expect()([{ handle: "later" }]);

  assert.deepEqual(kept.take(), { since: "2", profiles: [{ handle: "later" }, { handle: "same" }] });
});
