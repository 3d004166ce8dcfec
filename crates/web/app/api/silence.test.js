import { deepStrictEqual } from "node:assert";
import { test } from "node:test";
import { Silence } from "./silence.js";

/** The times and verdicts of checks every 250 ms, until the first end. */
function verdicts(silence, from, mayProbe = true) {
  const all = [];
  silence.hear(from);
  for (let now = from; all.at(-1)?.[1] !== "end"; now += 250) {
    const verdict = silence.check(now, mayProbe);
    if (verdict) all.push([now - from, verdict]);
  }
  return all;
}

test("a silent line ends within 3 s, later on a slow link, and soon again after a steady minute", () => {
  const silence = new Silence();
  deepStrictEqual(verdicts(silence, 0), [[1_250, "probe"], [3_000, "end"]]);
  deepStrictEqual(verdicts(silence, 4_000), [[1_250, "probe"], [4_500, "end"]]);
  deepStrictEqual(verdicts(silence, 100_000), [[1_250, "probe"], [3_000, "end"]]);
});

test("a hidden page sends no probe", () => {
  deepStrictEqual(verdicts(new Silence(), 0, false), [[12_250, "end"]]);
});

test("a page that was frozen asks again before it gives up", () => {
  const silence = new Silence();
  silence.hear(0);
  deepStrictEqual(silence.check(1_250, true), "probe");
  deepStrictEqual(silence.check(6_000, true), "probe");
});
