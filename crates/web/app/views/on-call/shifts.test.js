import assert from "node:assert/strict";
import { test } from "node:test";
import { coverOf, swapsFor, widthOf } from "./shifts.js";

const day = (number) => `2027-03-${number}T08:00:00.000Z`;
const SHIFTS = ["ann", "bob", "ann", undefined, "cy"].map((user, at) => ({
  user,
  from: day(10 + at),
  until: day(11 + at),
}));
const NOW = Date.parse("2027-03-11T12:00:30Z");

test("a shift is cut to the strip, and a day of 23 hours has the full width", () => {
  const days = [day(26), day(27), "2027-03-28T07:00Z"];
  assert.equal(widthOf({ from: "2027-03-26T20:00Z", until: day(30) }, days), 1.5);
  assert.equal(widthOf({ from: day(20), until: day(26) }, days), 0);
});

test("taking a shift leaves its past alone", () => {
  assert.deepEqual(coverOf(SHIFTS[1], "di", NOW), { user: "di", from: "2027-03-11T12:00:00.000Z", until: day(12) });
  assert.equal(coverOf(SHIFTS[2], "di", NOW).from, day(12));
});

test("a swap pairs an own shift with another person's, and neither is over", () => {
  assert.deepEqual(swapsFor(SHIFTS, SHIFTS[2], "ann", NOW), [SHIFTS[1], SHIFTS[4]]);
  assert.deepEqual(swapsFor(SHIFTS, SHIFTS[4], "ann", NOW), [SHIFTS[2]]);
  assert.deepEqual(swapsFor(SHIFTS, SHIFTS[3], "ann", NOW), []);
});
