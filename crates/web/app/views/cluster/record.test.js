import assert from "node:assert/strict";
import { test } from "node:test";
import { causeOf, headline, leavers, stepsOf } from "./record.js";

const FAILOVER = {
  view: 6,
  primary: 2,
  replicas: [1, 2],
  witnesses: ["west"],
  cause: {
    text: "node 3 stopped or crashed",
    asked_by: 2,
    reasons: [{ kind: "primary_lost", who: "3" }],
    seen_by: [{ voter: "1", sign: "reset" }, { voter: "west", sign: "silent" }],
    unheard: ["east"],
  },
  decision: { votes: 5, promised: ["1", "2", "west"], accepted: ["1", "2", "west"] },
  phases: { suspect_ms: 0, trial_ms: 2, promise_ms: 20, accept_ms: 6, finish_ms: 1, serve_ms: 5 },
  stall_ms: 40,
};

test("a failover is told with its recorded times", () => {
  assert.equal(headline(FAILOVER), "Node 3 was lost. Node 2 took over in 40 ms.");
  assert.deepEqual(leavers(FAILOVER), ["3", "east"]);
  const steps = stepsOf(FAILOVER);
  assert.deepEqual(steps.map(({ ms }) => ms), [0, 22, 6, 6]);
  assert.equal(
    steps[0].text,
    "Node 1 noticed that the connection to node 3 broke. west noticed that node 3 was silent.",
  );
});

test("a gap in the record is not filled", () => {
  const bare = { ...FAILOVER, decision: null, phases: { suspect_ms: null, finish_ms: 1, serve_ms: 5 }, stall_ms: null };
  assert.equal(headline(bare), "Node 3 was lost. Node 2 took over.");
  assert.deepEqual(stepsOf(bare).map(({ ms }) => ms), [null, null, null, 6]);
  assert.equal(stepsOf(bare)[1].text, "Not recorded.");
});

test("a restart is no failover", () => {
  const cause = { text: "node 1 was lost", reasons: [{ kind: "primary_lost", who: "1" }], unheard: [] };
  assert.equal(causeOf({ primary: 1, replicas: [1], witnesses: [], cause }), "The server restarted");
  assert.equal(headline({ primary: 1, replicas: [1, 2], witnesses: [], cause }), "Node 1 restarted.");
});
