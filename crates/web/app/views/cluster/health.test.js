import assert from "node:assert/strict";
import { test } from "node:test";
import { health } from "./health.js";

const cluster = (states, outlook, more) => ({
  nodes: states.map((state, index) => ({ id: index + 1, state })),
  witnesses: [],
  outlook: outlook && { can_serve: true, at_once: 1, ...outlook },
  ...more,
});
const ALL = ["replica", "replica", "primary"];

test("only a complete cluster with a spare node is well", () => {
  const cases = [
    [cluster(ALL, {}), "ok", "All is well: every message is stored on 3 copies."],
    [
      cluster(["syncing", "replica", "primary"], {}, { delays: [{ node: 1, probation: {} }, { node: 2 }] }),
      "warn",
      "Node 1 is set aside. New messages are stored on 2 copies.",
    ],
    [cluster(["primary"], { at_once: 0 }), "ok", "All is well: Lockstep runs on one data node."],
    [
      cluster(["replica", "primary"], { at_once: 0 }),
      "warn",
      "Every message is stored on 2 copies, with no node to spare.",
    ],
    [cluster(ALL, {}, { problems: [{ cause: "It is slow" }] }), "warn", "It is slow."],
    [
      cluster(["primary", "offline", "offline"], { at_once: 0 }),
      "warn",
      "Node 2 and node 3 are offline. New messages are stored on only 1 copy.",
    ],
    [
      cluster(ALL, {}, { witnesses: [{ name: "west", state: "offline" }], missing_gateways: [{ name: "west" }] }),
      "warn",
      "west is offline. New messages are stored on 3 copies.",
    ],
    [cluster(["replica", "replica", "offline"], {}), "warn", "The cluster is choosing a new primary."],
    [cluster(ALL, { too_few_copies: true }), "bad", "Messages cannot be stored now."],
    [cluster(ALL, { can_serve: false }), "bad", "Messages cannot be stored now."],
    [cluster(ALL, {}, { disk_problem: { room: "low", text: "It fills up" } }), "warn", "It fills up."],
    [cluster(ALL, {}, { disk_problem: { room: "no_texts", text: "It is full" } }), "bad", "It is full."],
    [cluster([], null), "bad", "No data node responds."],
  ];
  for (const [state, ...expected] of cases) assert.deepEqual([health(state).level, health(state).headline], expected);
});
