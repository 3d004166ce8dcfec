import { deepStrictEqual } from "node:assert";
import { test } from "node:test";
import { isQuiet } from "./quiet.js";

test("quiet hours span midnight, and follow summer time", () => {
  const quiet_hours = { from: "22:00", to: "07:00", time_zone: "Europe/Berlin" };
  const quiet = (time) => isQuiet({ quiet_hours, paused_until: "2026-01-01T13:00:00Z" }, Date.parse(`2026-${time}Z`));
  deepStrictEqual(["01-01T12:59", "01-01T21:00", "01-01T23:30", "07-01T20:00"].filter((time) => !quiet(time)), []);
  deepStrictEqual(["01-01T13:00", "01-01T20:59", "01-02T06:00", "07-02T05:00"].filter(quiet), []);
});

test("a listed weekday replaces the usual hours, in its own time zone", () => {
  const quiet_hours = { from: "22:00", to: "07:00", time_zone: "Asia/Tokyo" };
  const days = { fri: { from: "09:00", to: "09:00" }, sat: { from: "00:00", to: "24:00" } };
  const attributes = { quiet_hours, quiet_days: { time_zone: "Asia/Tokyo", days } };
  // 2 January 2026 is a Friday.
  const quiet = (time) => isQuiet(attributes, Date.parse(`2026-01-${time}+09:00`));
  deepStrictEqual(["01T23:00", "03T00:00", "03T12:00", "03T23:59", "04T06:59"].filter((time) => !quiet(time)), []);
  deepStrictEqual(["02T01:00", "02T09:00", "02T23:59", "04T07:00"].filter(quiet), []);
});
