import { deepStrictEqual } from "node:assert";
import { test } from "node:test";
import { Failover } from "./failover.js";

/** The times of the moves in 8 s. The three functions get the time. */
async function moves(line, isFit, find) {
  const all = [];
  let now = 0;
  const failover = new Failover({
    isFit: () => Promise.resolve(isFit(now)),
    find: () => Promise.resolve(find(now)),
    move: () => all.push(now),
  });
  for (; now < 8_000; now += 250) {
    failover.check(now, line(now));
    await new Promise((resolve) => setTimeout(resolve));
  }
  return all;
}

const always = (value) => () => value;

test("a page stays at a fit gateway, and while its line opens", async () => {
  deepStrictEqual(await moves((now) => now < 1_000 ? "opening" : "live", always(true), always("2")), []);
});

test("a page leaves an unfit gateway once, and only for a fit one", async () => {
  deepStrictEqual(await moves(always("live"), (now) => now > 250, always("2")), [250]);
  deepStrictEqual(await moves(always("live"), (now) => now >= 1_000, (now) => now >= 1_000 ? "2" : null), []);
  deepStrictEqual(await moves(always("live"), always(false), always(null)), []);
});

test("a search that hangs delays no later one, and a new line gets time to open", async () => {
  const find = (now) => now < 1_000 ? new Promise(() => {}) : "2";
  deepStrictEqual(await moves(always("lost"), always(true), find), [1_250, 5_500]);
});

test("a search that ends after the line is back moves nothing", async () => {
  const late = () => new Promise((resolve) => setTimeout(() => setTimeout(() => setTimeout(resolve, 0, "2"))));
  deepStrictEqual(await moves((now) => now ? "live" : "lost", always(true), late), []);
});
