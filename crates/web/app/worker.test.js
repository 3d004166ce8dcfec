import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

const SOURCE = readFileSync(new URL("./worker.js", import.meta.url), "utf8");
const PUSH = { title: "Ada", body: "hi", tag: "general", data: { arrived: "2", path: "/c/general" } };

/** Sends one push to a worker whose inbox has one item. Gives the number on the icon. */
async function badgeAfter(push, showNotification) {
  const [listeners, seen] = [{}, {}];
  const globals = {
    globalThis: { registration: { getNotifications: () => Promise.resolve([]), showNotification } },
    addEventListener: (type, listener) => listeners[type] = listener,
    location: { origin: "https://chat.example" },
    navigator: { setAppBadge: (count) => Promise.resolve(seen.badge = count) },
    fetch: () => Promise.resolve(Response.json({ items: [{ channel: "general" }], has_more: false })),
    AbortSignal: { timeout() {} },
  };
  new Function(...Object.keys(globals), SOURCE)(...Object.values(globals));
  await new Promise((done) => listeners.push({ ...push, waitUntil: (work) => work.then(done, done) }));
  return seen.badge;
}

test("only a declarative push names its address, as WebKit demands", async () => {
  const addresses = [];
  const show = (_, { navigate }) => Promise.resolve(addresses.push(navigate));
  await badgeAfter({ notification: PUSH }, show);
  await badgeAfter({ data: { json: () => ({ notification: PUSH }) } }, show);
  assert.deepEqual(addresses, ["https://chat.example/c/general", undefined]);
});

test("the icon gets its number, also if the browser refuses the notification", async () => {
  assert.equal(await badgeAfter({ notification: PUSH }, () => Promise.reject(new TypeError())), 1);
});
