import assert from "node:assert/strict";
import { test } from "node:test";
import { canAddStep, delaysFor, timesOf, withDelay, withoutStep, withStep } from "./policy.js";

const POLICY = { steps: [0, 300, 600].map((after_s) => ({ after_s, target: "on_call" })), round_s: 900, repeats: 2 };

test("a delay moves the later steps only if it reaches them", () => {
  assert.deepEqual(timesOf(withDelay(POLICY, 1, 60)), [0, 60, 600, 900]);
  assert.deepEqual(timesOf(withDelay(POLICY, 1, 600)), [0, 600, 900, 1_200]);
});

test("each offered change gives a policy that the server takes", () => {
  const changesOf = (policy) => [
    ...policy.steps.flatMap((_, at) => delaysFor(policy, at + 1).map((delay) => withDelay(policy, at + 1, delay))),
    ...policy.steps.map((_, at) => withoutStep(policy, at)),
    ...canAddStep(policy) ? [withStep(policy)] : [],
  ];
  const all = changesOf(POLICY).flatMap(changesOf).map(timesOf);

  assert.ok(all.length > 500);
  for (const times of all) {
    assert.ok(times.every((time, at) => at ? time > times[at - 1] && time <= 86_400 : time === 0), String(times));
  }
});
