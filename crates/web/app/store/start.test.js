// The requests of a returning page. A page starts once, so the tests follow one visit, in their order.

import assert from "node:assert/strict";
import { test } from "node:test";
import { storage } from "../../tools/storage.js";

const id = (number) => `1700000000.00000${number}`;
const SESSION = { user: "ada", cluster: "closed", account: true, changes: true };
const GENERAL = { name: "general", newest: id(2), read: id(1), read_revision: id(1), mentions: 1 };
const INBOX = { items: [{ id: id(2), channel: "general", reason: "mention" }], has_more: false, levels: {} };
const NOTHING_NEW = { since: "new", whole: false, conversations: [], inbox: { whole: false, items: [] } };
const LISTS = {
  sidebar: { sections: [] },
  later: { saved: [id(1)], reminders: [] },
  scheduled: { scheduled: [] },
  drafts: { drafts: [] },
  calls: { service: "off", calls: [] },
};

let now = Date.now();
let lastTimer = 0;
const timers = new Map();
/** The lines, requests and settings since the last look. */
const sent = [];
/** The numbers of the socket's last requests, by path. */
const numbers = new Map();
let line;
let answerFetch;

Date.now = () => now;
AbortSignal.timeout = () => new AbortController().signal;
Object.defineProperty(globalThis, "location", { value: new URL("http://localhost/c/general") });
Object.assign(globalThis, {
  document: Object.assign(new EventTarget(), { documentElement: {} }),
  history: { replaceState() {} },
  setTimeout: (run, ms = 0) => timers.set(++lastTimer, { run, at: now + ms }) && lastTimer,
  setInterval: (run, ms) => setTimeout(() => [setInterval(run, ms), run()], ms),
  clearTimeout: (timer) => timers.delete(timer),
  fetch(path, { headers }) {
    sent.push([path, headers?.["Lockstep-Arrival"] ?? []].flat().join(" "));
    return new Promise((resolve) => answerFetch = resolve);
  },
  WebSocket: class extends EventTarget {
    constructor() {
      super();
      line = this;
      sent.push("socket");
    }
    close() {}
    send(text) {
      const { n, path, follow, people, presence } = JSON.parse(text);
      if (path === "/healthz") return hear({ type: "answer", n });
      if (follow) return sent.push(`follow ${follow}`);
      if (presence) hear({ type: "present", people: presence.people, active: ["bob"] });
      numbers.set(path?.split("?")[0], n);
      sent.push(path ? decodeURIComponent(path) : presence ? "presence" : `people ${people}`);
    }
  },
});

/** Lets time pass, and gives what the web app has sent. */
async function pass(ms = 0) {
  for (const end = now + ms;;) {
    for (let turn = 0; turn < 100; turn += 1) await null;
    const [timer, next] = [...timers].sort(([, a], [, b]) => a.at - b.at)[0];
    now = Math.min(end, next.at);
    if (next.at > end) return sent.splice(0);
    timers.delete(timer);
    next.run();
  }
}

const hear = (news) => line.onmessage({ data: JSON.stringify(news) });
const greet = (takes = ["people", "presence"]) => hear({ type: "hello", user: "ada", takes });
const response = (path, body, status = 200) => hear({ type: "answer", n: numbers.get(path), status, body });
const respond = (status, body, headers) =>
  answerFetch({ status, ok: status === 200, headers: new Headers(headers), json: () => Promise.resolve(body) });
const defer = (seconds) => respond(429, { code: "wait_your_turn" }, { "Retry-After": seconds });

storage["lockstep:snapshot"] = JSON.stringify({
  ...Object.fromEntries(["gateways", "channels", "unread", "people", "lists"].map((name) => [name, []])),
  format: 1,
  at: now,
  gatewaysAt: now,
  session: SESSION,
  joined: ["general"],
  mirror: { since: "old", conversations: [GENERAL], inbox: INBOX, groups: [] },
  keptPeople: { since: "older", profiles: [{ handle: "bob", display_name: "Bob" }, { handle: "eve" }] },
});

const { get } = await import("../api/client.js");
const { effect } = await import("../lib/signal.js");
const { startCalls } = await import("./calls.js");
const { mirror } = await import("./changes.js");
const { channel, readGuests } = await import("./channels.js");
const { loadInbox, newItems } = await import("./inbox.js");
const { isSaved } = await import("./later.js");
const { nameOf } = await import("./people.js");
const { isWaiting } = await import("./session.js");
const { isActive } = await import("./signals.js");
const { saveSnapshot } = await import("./snapshot.js");
const { connectNow, startStore } = await import("./start.js");
const { resolveNames } = await import("./typed-names.js");

test("a page that waits for its turn sends nothing else", async () => {
  startStore("test");
  startCalls();
  effect(() => [nameOf("bob"), nameOf("eve"), isActive("bob"), channel("general")]);
  readGuests("general");
  get("/messages").then(({ author }) => nameOf(author));
  assert.deepEqual(await pass(500), ["/v1/session first"]);

  defer(1);
  assert.deepEqual(await pass(), ["/v1/session again"]);
  assert.deepEqual(await pass(10_000), []);
  assert.ok(isWaiting.value);

  defer(5);
  assert.deepEqual(await pass(4_999), []);
  assert.deepEqual(await pass(2_501), ["/v1/session again"]);
});

test("a start takes one wave, and one lookup of the people who are stale or new", async () => {
  respond(200, SESSION, { "Lockstep-View": 1, "Lockstep-Index": 1 });
  assert.deepEqual(await pass(900), ["socket"]);
  assert.ok(!isWaiting.value);

  greet();
  assert.deepEqual(await pass(), [
    "/v1/directory/channels?names=general&details=true",
    "/messages",
    "people bob,eve",
    "/v1/me/changes?since=old&lists=true&people=bob,eve&people_since=older",
  ]);

  response("/v1/me/changes", { ...NOTHING_NEW, lists: LISTS, stale_people: ["eve"] });
  response("/v1/directory/channels", { channels: [{ name: "general", member_count: 3 }] });
  assert.deepEqual(await pass(100), ["follow general"]);
  response("/messages", { author: "tom" });
  assert.deepEqual(await pass(), ["people bob,eve,tom", "/v1/directory/users?names=eve,tom"]);

  response("/v1/directory/users", { users: [{ handle: "eve" }, { handle: "tom" }] });
  assert.deepEqual(await pass(10_000), ["presence"]);
  assert.deepEqual([nameOf("bob"), isActive("bob"), isSaved(id(1))], ["Bob", true, true]);
  assert.deepEqual([newItems.value, channel("general").member_count], [INBOX.items, 3]);
});

test("neither a reconnection nor time causes a request", async () => {
  connectNow();
  greet();
  assert.deepEqual([...new Set(await pass(10_000))], ["socket", "people bob,eve,tom", "presence"]);
  assert.deepEqual(new Set(await pass(700_000)), new Set(["presence"]));
});

test("a read position causes a call only if it moves back", async () => {
  const event = { type: "conversation_read", id: "1-2", channel: GENERAL };
  hear({ ...event, read: id(2), read_revision: id(3) });
  assert.deepEqual([await pass(500), newItems.value], [[], []]);

  hear({ ...event, read: id(1), read_revision: id(4) });
  assert.deepEqual(await pass(), ["/v1/me/changes?since=new"]);
  response("/v1/me/changes", NOTHING_NEW);
  assert.deepEqual([await pass(500), newItems.value], [[], INBOX.items]);
});

test("callers share a request that leaves after their calls", async () => {
  let answered = 0;
  const callTwice = () => Promise.all([loadInbox(), loadInbox()]).then(() => answered += 1);
  callTwice();
  assert.equal((await pass()).length, 1);

  callTwice();
  response("/v1/me/changes", NOTHING_NEW);
  assert.deepEqual([(await pass(500)).length, answered], [1, 1]);
  response("/v1/me/changes", NOTHING_NEW);
  assert.deepEqual([(await pass(500)).length, answered], [0, 2]);
});

test("a small list is read from its route if it is left out, or has changed since the request", async () => {
  hear({ type: "reset", position: "1-3" });
  assert.deepEqual(await pass(), [
    "/v1/session",
    "/v1/me/changes?since=new&lists=true&people=bob,eve,tom&people_since=new",
    "/v1/directory/channels?names=general",
  ]);

  hear({ type: "sidebar_changed", id: "1-4" });
  response("/v1/directory/channels", { channels: [] });
  response("/v1/me/changes", { ...NOTHING_NEW, lists: { ...LISTS, drafts: null }, stale_people: [] });
  assert.deepEqual((await pass(1_000)).sort(), ["/v1/drafts", "/v1/me/sidebar"]);
  for (const path of ["/v1/drafts", "/v1/me/sidebar"]) response(path, { drafts: [], sections: [] });
});

test("the snapshot has the whole mirror or none", () => {
  const saved = (count) => {
    mirror.value = { ...mirror.value, inbox: { ...INBOX, items: Array(count).fill(INBOX.items[0]) } };
    saveSnapshot();
    return JSON.parse(storage["lockstep:snapshot"]).mirror;
  };

  assert.equal(saved(20_000), null);
  assert.equal(saved(600).inbox.items.length, 600);
});

test("a person who is no longer named is read again when shown", async () => {
  for (let hundred = 0; hundred < 5; hundred += 1) {
    for (let one = 0; one < 100; one += 1) nameOf(`p${hundred}-${one}`);
    await pass();
    response("/v1/directory/users", { users: [] });
  }

  nameOf("tom");
  const [named, lookup] = await pass();
  assert.match(named, /^people bob,eve,(p[\d-]+,){497}tom$/);
  assert.equal(lookup, "/v1/directory/users?names=tom");
  response("/v1/directory/users", { users: [] });
});

test("the former name of a person whom the page does not follow mentions nobody", async () => {
  const resolved = async (...handles) => {
    const result = resolveNames("@Robin");
    await pass();
    response("/v1/directory/users", { users: handles.map((handle) => ({ handle, display_name: "Robin" })) });
    return (await result).text;
  };

  assert.equal(await resolved("kim"), "@kim");
  assert.equal(await resolved("lee"), "@lee");
  assert.equal(await resolved(), "@Robin");
});

test("after a refused setting, the people are named and read again", async () => {
  hear({ type: "answer", status: 429 });
  const [named, lookup] = (await pass(5_000)).filter((one) => one !== "presence");

  assert.match(named, /^people bob,eve,/);
  assert.equal(lookup, "/v1/directory/users?names=bob,eve");
  response("/v1/directory/users", { users: [] });
});

test("a line that takes no settings leaves the presence to a request", async () => {
  connectNow();
  greet([]);
  assert.match([...new Set(await pass(9_500))].join(" "), /^socket \/v1\/me\/clients\/\w+$/);
});
