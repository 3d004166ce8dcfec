import assert from "node:assert";
import { addDays, dayOf } from "../../lib/days.js";
import { test } from "node:test";
import { daysUntil, endOf } from "./access-end.js";

test("a day survives the way to the server and back", () => {
  assert.equal(dayOf(endOf("2030-03-31")), "2030-03-31");
  assert.equal(endOf(""), undefined);
});

test("days are counted by the calendar", () => {
  const now = new Date("2030-12-30T23:00").getTime();
  assert.equal(addDays(dayOf(now), 30), "2031-01-29");
  assert.equal(daysUntil(endOf("2031-01-02"), now), 3);
});
