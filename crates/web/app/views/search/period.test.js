import assert from "node:assert/strict";
import { monthBefore } from "../../lib/days.js";
import { test } from "node:test";
import { hasPeriod, namedMonth, showPeriod, withPeriod, withPlainDays, withRecent } from "./period.js";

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

test("during takes a year or a month, also by its name in the page's language", () => {
  assert.equal(withPlainDays("x during:2024"), "x after:2023-12-31 before:2025-01-01");
  assert.equal(withPlainDays('during:2024/2 "during:2024"'), 'after:2024-01-31 before:2024-03-01 "during:2024"');
  assert.match(withPlainDays("during:March"), /-04-01$/);
  for (const [name, tag] of [["märz", "de"], ["Mars", "fr"], ["3月", "ja"]]) {
    assert.match(namedMonth(name, tag), /-03$/);
  }
  assert.equal(withPeriod("x during:2024"), "x");
  assert.equal(showPeriod("during:lunch"), "Invalid date");
});
