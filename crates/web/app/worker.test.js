import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

const SOURCE = readFileSync(new URL("./worker.js", import.meta.url), "utf8").replace("{files}", "a.js b.js");
const PUSH = { title: "Ada", body: "hi", tag: "general", data: { arrived: "2", path: "/c/general" } };

const RING = { ...PUSH, tag: "alert-1", data: { path: "/ring#T", ring: { acknowledge: "/v1/rings/T", label: "Ack" } } };

/** A new worker, as a function that sends it an event. That gives the number on the icon, the opened path and the response. */
function startWorker({ showNotification, notifications = [], fetch, caches }) {
  const [listeners, seen] = [{}, {}];
  const globals = {
    globalThis: {
      registration: { getNotifications: () => Promise.resolve([...notifications]), showNotification },
      skipWaiting: () => seen.isInstalled = true,
      clients: { claim() {}, matchAll: () => [], openWindow: (path) => seen.opened = path },
    },
    addEventListener: (type, listener) => listeners[type] = listener,
    location: { origin: "https://chat.example" },
    navigator: { setAppBadge: (count) => Promise.resolve(seen.badge = count) },
    fetch,
    caches,
    AbortSignal: { timeout() {} },
    setTimeout() {},
  };
  new Function(...Object.keys(globals), SOURCE)(...Object.values(globals));

  return (type, event) =>
    new Promise((done) => {
      const end = (work) => work.then(() => done(seen), () => done(seen));
      const respondWith = (work) => end(work.then((answer) => seen.answer = answer));
      listeners[type]({ ...event, waitUntil: type === "fetch" ? () => {} : end, respondWith });
    });
}

const send = (type, event, surroundings) => startWorker(surroundings)(type, event);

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

test("a new notification closes the old one, also where the tag is ignored", async () => {
  const notifications = [];
  const showNotification = (title, options) => {
    const shown = { title, ...options, close: () => notifications.splice(notifications.indexOf(shown), 1) };
    notifications.push(shown);
  };
  const worker = startWorker({ notifications, showNotification, fetch: () => Promise.reject() });
  const push = (tag, arrived) => worker("push", { notification: { ...PUSH, tag, body: arrived, data: { arrived } } });
  const shown = () => notifications.map(({ tag, body, silent }) => `${tag} ${body}${silent ? " silent" : ""}`);

  for (const [tag, arrived] of [["news", "1"], ["general", "2"], ["general", "4"]]) await push(tag, arrived);
  assert.deepEqual(shown(), ["news 1", "general 4"]);

  await push("general", "3");
  assert.deepEqual(shown(), ["news 1", "general 4 silent"]);
});

const page = (text, policy = "old") => new Response(text, { headers: { "Content-Security-Policy": policy } });
const KEPT = "/page/{version}/ kept";

/** A worker with a kept page. `open` gives the text of a start, and `mustReload` the verdict on the last start. */
function withKeptPage(fetch) {
  const kept = new Map([["/", page(KEPT)]]);
  const cache = { put: (url, answer) => kept.set(url, answer), delete: (url) => kept.delete(url) };
  const caches = { open: () => cache, match: (url) => Promise.resolve(kept.get(url)?.clone()) };
  const worker = startWorker({ caches, fetch });
  const request = { method: "GET", mode: "navigate", url: "https://chat.example/" };

  const open = async () => (await worker("fetch", { request, resultingClientId: "tab" })).answer.text();
  const mustReload = async () => {
    const told = [];
    await worker("message", { data: { hasStarted: true }, source: { id: "tab", postMessage: (it) => told.push(it) } });
    return told.some((message) => message.mustReload);
  };
  return { worker, open, mustReload };
}

test("a start does not wait for a stalled network", async () => {
  assert.equal(await withKeptPage(() => new Promise(() => {})).open(), KEPT);
});

test("a changed policy causes one reload", async () => {
  const { open, mustReload } = withKeptPage(() => Promise.resolve(page("/page/{version}/ fresh", "new")));
  assert.deepEqual([await open(), await mustReload()], [KEPT, true]);
  assert.deepEqual([await open(), await mustReload()], ["/page/{version}/ fresh", false]);
});

test("a dead gateway causes no reload, and a proxy's own page gets through", async () => {
  let status = 502;
  const { open, mustReload } = withKeptPage(() => Promise.resolve(new Response("proxy", { status })));
  assert.deepEqual([await open(), await mustReload()], [KEPT, false]);

  status = 401;
  assert.deepEqual([await open(), await mustReload(), await open()], [KEPT, true, "proxy"]);
});

test("a new version comes with the next start, after the worker or a tab has learnt of it", async () => {
  const fetch = () => Promise.resolve(page("/page/next/"));
  const { open, mustReload } = withKeptPage(fetch);
  assert.deepEqual([await open(), await mustReload(), await open()], [KEPT, false, "/page/next/"]);

  const told = withKeptPage(fetch);
  await told.worker("message", { data: { isOld: true } });
  assert.equal(await told.open(), "/page/next/");
});
