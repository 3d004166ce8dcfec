import assert from "node:assert/strict";
import { monthBefore } from "../../lib/days.js";
import { test } from "node:test";
import { hasPeriod, showPeriod, withPeriod, withRecent } from "./period.js";

test("chosen days are included, in either order, and replace the typed ones", () => {
  assert.equal(withPeriod("x on:today", "2024-03-01", "2024-12-31"), "x after:2024-02-29 before:2025-01-01");
  assert.equal(withPeriod("x", "2024-12-31", "2024-03-01"), "x after:2024-02-29 before:2025-01-01");
  assert.equal(withPeriod("x after:today", "2024-03-01", "2024-03-01"), "x on:2024-03-01");
  assert.equal(withPeriod("x", "", "2024-03-01"), "x before:2024-03-02");
  assert.equal(withPeriod("x after:today before:today on:today"), "x");
});

test("the chip names the days that pass all filters", () => {
  assert.equal(showPeriod("x"), null);
  assert.equal(showPeriod("ON:Yesterday"), "Yesterday");
  assert.equal(showPeriod(withRecent("x", 90)), "Last 90 days");
  assert.match(showPeriod("before:2024-03-01"), /^Before /);
  assert.equal(showPeriod("after:2020-01-01 after:2024-03-01 before:2024-03-03"), showPeriod("on:2024/3/2"));
  assert.equal(showPeriod("on:today on:yesterday"), "No day in this range");
  for (const day of ["2023-02-29", "2024-13-01", "9999-12-31"]) assert.equal(showPeriod(`on:${day}`), "Invalid date");
});

test("only a day outside a phrase needs a time zone", () => {
  assert.ok(hasPeriod("before:today"));
  assert.ok(!hasPeriod('"on:today" has:file'));
});

test("a month ago is in the previous month", () => {
  assert.deepEqual(["2024-03-31", "2024-01-15"].map(monthBefore), ["2024-02-29", "2023-12-15"]);
});
