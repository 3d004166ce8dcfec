import { deepStrictEqual } from "node:assert";
import { test } from "node:test";
import { isQuiet } from "./quiet.js";

test("quiet hours span midnight, and follow summer time", () => {
  const quiet_hours = { from: "22:00", to: "07:00", time_zone: "Europe/Berlin" };
  const quiet = (time) => isQuiet({ quiet_hours, paused_until: "2026-01-01T13:00:00Z" }, Date.parse(`2026-${time}Z`));
  deepStrictEqual(["01-01T12:59", "01-01T21:00", "01-01T23:30", "07-01T20:00"].filter((time) => !quiet(time)), []);
  deepStrictEqual(["01-01T13:00", "01-01T20:59", "01-02T06:00", "07-02T05:00"].filter(quiet), []);
});
