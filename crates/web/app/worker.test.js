import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

const SOURCE = readFileSync(new URL("./worker.js", import.meta.url), "utf8").replace("{files}", "a.js b.js");
const PUSH = { title: "Ada", body: "hi", tag: "general", data: { arrived: "2", path: "/c/general" } };

const RING = { ...PUSH, tag: "alert-1", data: { path: "/ring#T", ring: { acknowledge: "/v1/rings/T", label: "Ack" } } };

/** Sends one event to a new worker. Gives the number on the icon, and the path that it has opened. */
async function send(type, event, { showNotification, fetch, caches }) {
  const [listeners, seen] = [{}, {}];
  const globals = {
    globalThis: {
      registration: { getNotifications: () => Promise.resolve([]), showNotification },
      skipWaiting: () => seen.isInstalled = true,
      clients: { claim() {}, matchAll: () => [], openWindow: (path) => seen.opened = path },
    },
    addEventListener: (type, listener) => listeners[type] = listener,
    location: { origin: "https://chat.example" },
    navigator: { setAppBadge: (count) => Promise.resolve(seen.badge = count) },
    fetch,
    caches,
    AbortSignal: { timeout() {} },
  };
  new Function(...Object.keys(globals), SOURCE)(...Object.values(globals));
  await new Promise((done) => {
    const waitUntil = (work) => work.then(done, done);
    const respondWith = (work) => waitUntil(work.then((answer) => seen.answer = answer));
    listeners[type]({ ...event, waitUntil, respondWith });
  });
  return seen;
}

/** The inbox has one item. */
async function badgeAfter(push, showNotification) {
  const fetch = () => Promise.resolve(Response.json({ items: [{ channel: "general" }], has_more: false }));
  return (await send("push", push, { showNotification, fetch })).badge;
}

test("only a declarative push names its address, as WebKit demands", async () => {
  const addresses = [];
  const show = (_, { navigate }) => Promise.resolve(addresses.push(navigate));
  await badgeAfter({ notification: PUSH }, show);
  await badgeAfter({ data: { json: () => ({ notification: PUSH }) } }, show);
  assert.deepEqual(addresses, ["https://chat.example/c/general", undefined]);
});

test("the warning of a session's end causes no request, which would prolong the session", async () => {
  assert.equal(await badgeAfter({ notification: { ...PUSH, tag: "@session" } }, () => Promise.resolve()), undefined);
});

test("the icon gets its number, also if the browser refuses the notification", async () => {
  assert.equal(await badgeAfter({ notification: PUSH }, () => Promise.reject(new TypeError())), 1);
});

test("a ring stays and has a button, and its end is silent", async () => {
  const shown = [];
  const show = (_, options) => Promise.resolve(shown.push(options));
  await badgeAfter({ notification: RING }, show);
  await badgeAfter({ notification: { ...RING, data: { path: "/alerts", stopped: true } } }, show);

  const [ring, stop] = shown;
  assert.deepEqual([ring.requireInteraction, ring.renotify, ring.actions[0].title], [true, true, "Ack"]);
  assert.deepEqual([stop.silent, stop.renotify, stop.actions], [true, false, undefined]);
});

test("the button of a ring opens the page unless the alert has stopped", async () => {
  const press = { action: "acknowledge", notification: { ...RING, close() {} } };
  const opened = [];
  for (const body of [{ state: "acknowledged" }, { state: "firing" }, { code: "no_primary" }, null]) {
    const fetch = (path, { method }) =>
      body && `${method} ${path}` === "POST /v1/rings/T" ? Promise.resolve(Response.json(body)) : Promise.reject();
    opened.push((await send("notificationclick", press, { fetch })).opened);
  }

  assert.deepEqual(opened, [undefined, "/ring#T", "/ring#T", "/ring#T"]);
});

test("a broken installation goes on with the missing files, and keeps the languages in use", async () => {
  const kept = new Map([["/page/old/languages/de.json", {}]]);
  const cache = {
    match: (url) => kept.get(url),
    put: (url, answer) => kept.set(url, answer),
    keys: () => [...kept.keys()].map((url) => ({ url })),
  };
  const caches = { open: () => cache, keys: () => ["page-old"] };
  const asked = [];
  const fetchAllBut = (lost) => (url) => {
    asked.push(url.replace("/page/{version}/", ""));
    const headers = { "Cache-Control": "immutable" };
    return new Response("/page/{version}/", { status: asked.at(-1) === lost ? 502 : 200, headers });
  };

  assert.ok(!(await send("install", {}, { caches, fetch: fetchAllBut("a.js") })).isInstalled);
  assert.ok((await send("install", {}, { caches, fetch: fetchAllBut() })).isInstalled);
  await send("message", { data: { language: "ja" } }, { caches, fetch: fetchAllBut() });
  assert.deepEqual(asked, ["b.js", "a.js", "a.js", "languages/de.json", "/", "languages/ja.json"]);
});

test("a broken installation does not displace the version of the open tabs", async () => {
  const names = new Set(["page-older", "page-open", "page-broken", "page-{version}"]);
  const caches = {
    keys: () => [...names],
    delete: (name) => names.delete(name),
    match: (_, { cacheName }) => Promise.resolve(cacheName !== "page-broken"),
  };
  await send("activate", {}, { caches });
  assert.deepEqual([...names], ["page-open", "page-{version}"]);
});

test("a damaged cache leaves the files to the network", async () => {
  const request = new Request("https://chat.example/page/1/a.js");
  const caches = { match: () => Promise.reject(new Error("damaged")) };
  const { answer } = await send("fetch", { request }, { caches, fetch: () => new Response("code") });
  assert.equal(await answer?.text(), "code");
});
