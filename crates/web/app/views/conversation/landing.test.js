import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway } from "../../../tools/gateway.js";
import { link } from "../../api/client.js";
import { firstSince } from "./landing.js";

/** Jumps in a list of messages with these local times. Each page looks at one message, so most pages are empty. */
async function land(times, day, isWanted = () => true) {
  const gateway = new Gateway("general");
  const all = times.map((text) => gateway.post("bob", { text, posted_at: new Date(text).toISOString() }));
  link.carrier = (_method, path) => {
    const { after, before = "9", cursor = 0 } = Object.fromEntries(new URL(path, "http://gateway").searchParams);
    const next = Number(cursor) + 1;
    const messages = all.slice(next - 1, next).filter(({ posted_at }) => after < posted_at && posted_at < before);
    return Promise.resolve({ status: 200, body: { messages, has_more: next < all.length, next: String(next) } });
  };
  return (await firstSince("general", day, isWanted))?.text;
}

const TIMES = ["2024-03-01T23:59:59", "2024-03-02T00:00", "2024-03-02T09:00", "2024-03-09T09:00"];

test("a jump lands at the day's first message, or at the next day that has one", async () => {
  assert.equal(await land(TIMES, "2024-03-02"), TIMES[1]);
  assert.equal(await land(TIMES, "2024-03-03"), TIMES[3]);
  assert.equal(await land(TIMES, "2024-03-10"), undefined);
  assert.equal(await land([], "2024-03-10"), undefined);
});

test("imported days are found behind newer messages", async () => {
  const times = ["2026-01-01T09:00", "2025-01-01T09:00", ...TIMES];
  assert.equal(await land(times, "2024-03-02"), TIMES[1]);
  assert.equal(await land(times, "2024-03-03"), TIMES[3]);
  assert.equal(await land(times, "2024-03-10"), times[1]);
});

test("an abandoned jump reads no further pages", async () => {
  let pages = 2;
  assert.equal(await land(TIMES, "2024-03-09", () => pages-- > 0), undefined);
});
