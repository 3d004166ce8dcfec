import assert from "node:assert/strict";
import test from "node:test";
import { dayOf } from "../../lib/days.js";
import { describeAction } from "./deeds.js";
import { allows, choiceOf, DAY_MS, FIRST_CHOICE, termsOf } from "./terms.js";
import { showEnd, showUse } from "./words.js";

const NOW = Date.parse("2027-03-09T12:00:00Z");
const at = (ms) => new Date(NOW + ms).toISOString();

test("one click gives no conversation away", () => {
  assert.throws(() => termsOf(FIRST_CHOICE, NOW), /at least one/);
});

test("each choice of conversations reaches the server, and comes back", () => {
  const sent = { chosen: { channels: ["a"] }, public: { channels: [], public_only: true }, all: { channels: null } };
  for (const [where, fields] of Object.entries(sent)) {
    const terms = termsOf({ ...FIRST_CHOICE, where, channels: ["a"] }, NOW);
    assert.deepEqual(terms, { write: false, ...fields, ends_at: at(30 * DAY_MS) });
    assert.equal(choiceOf(terms).where, where);
  }
});

test("a date lies within the next year", () => {
  const until = (date) => () => termsOf({ ...FIRST_CHOICE, where: "all", days: null, date }, NOW);
  for (const days of [0, 365]) assert.doesNotThrow(until(dayOf(NOW + days * DAY_MS)));
  for (const date of ["", dayOf(NOW - DAY_MS), dayOf(NOW + 367 * DAY_MS)]) assert.throws(until(date), /next year/);
});

test("a change that leaves the day keeps the end", () => {
  const terms = { write: true, channels: ["general"], ends_at: at(DAY_MS) };
  assert.deepEqual(termsOf(choiceOf(terms), NOW), terms);
});

test("a team allows whole hosts", () => {
  const policies = ["all", "off", "a.example, localhost", "b.a.example"];
  assert.deepEqual(policies.map((policy) => allows(policy, "a.example")), [true, false, true, false]);
});

test("times and actions have words", () => {
  assert.equal(showEnd(at(3 * DAY_MS), NOW), "In 3 days");
  assert.equal(showUse(at(-240_000), NOW), "Used 4 min ago");
  const deed = describeAction({ tool: "read_channel", count: 48 }, "#checkout", {
    assistant: "Scout",
    a: (text) => `[${text.join("")}]`,
  });
  assert.equal(deed.join(""), "Scout read [48 messages in #checkout]");
});
