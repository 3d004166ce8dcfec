import assert from "node:assert/strict";
import { test } from "node:test";
import { changedRotation, weekOf } from "./rotation.js";

const WEEKLY = {
  people: ["ann", "bob", "cy"],
  every: "week",
  starts_on: "2027-03-01",
  at: "09:00",
  time_zone: "Europe/Berlin",
};
/** Bob's second turn began on the day before, the first Monday of summer time. */
const TUESDAY = "2027-03-30T12:00Z";
const startAfter = (change, now = TUESDAY, old = WEEKLY) => changedRotation(old, change, Date.parse(now)).starts_on;

test("the person on call stays when people come, go or move", () => {
  assert.equal(startAfter({ people: ["ann", "bob", "cy", "di"] }), "2027-03-22");
  assert.equal(startAfter({ people: ["bob", "cy"] }), "2027-03-29");
  assert.equal(startAfter({ people: ["ann", "cy", "bob"] }), "2027-03-15");
});

test("the next person follows one who leaves, and the first one fills an empty rotation", () => {
  assert.equal(startAfter({ people: ["ann", "cy"] }), "2027-03-22");
  assert.equal(startAfter({ people: ["di"] }, TUESDAY, { ...WEEKLY, people: [] }), "2027-03-29");
});

test("the person on call stays when the handover changes", () => {
  assert.equal(startAfter({ every: "day" }), "2027-03-29");
  assert.equal(startAfter({ every: "day", time_zone: "America/Los_Angeles" }), "2027-03-28");
  assert.equal(startAfter({ starts_on: weekOf("2027-03-07")[4] }), "2027-03-19");
});

test("a turn begins at the handover in the rotation's zone", () => {
  const change = { people: ["bob", "ann", "cy"] };
  assert.equal(startAfter(change, "2027-03-29T06:59Z"), "2027-03-15");
  assert.equal(startAfter(change, "2027-03-29T07:00Z"), "2027-03-29");
});
