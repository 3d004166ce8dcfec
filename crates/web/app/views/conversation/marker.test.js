// Promise S7 on the web app, under random posts, scrolling, late events and resets. `SEED=7` runs one seed, `SEEDS=500` more.

import assert from "node:assert";
import { test } from "node:test";
import { Gateway, settle } from "../../../tools/gateway.js";
import { eachSeed, randomOf } from "../../../tools/seeds.js";
import { mirror } from "../../store/changes.js";
import { hearEvent, hearReset, loadOwn } from "../../store/events.js";
import { newItems, summary } from "../../store/inbox.js";
import { reloadJoined } from "../../store/joined.js";
import { send } from "../../store/outbox.js";
import { session } from "../../store/session.js";
import { openTimeline, timelineOf, timelines } from "../../store/timelines.js";
import { NOTHING_READ, readUpTo, startPositions } from "../../store/unread.js";
import { Marker } from "./marker.js";

const STEPS = 300;
const ROWS = 6;

let [now, lastTimer] = [0, 0];
const timers = new Map();
performance.now = () => now;
const begun = Date.now();
Date.now = () => begun;
globalThis.setTimeout = (run, ms = 0) => timers.set(++lastTimer, { run, at: now + ms }) && lastTimer;
globalThis.clearTimeout = (timer) => timers.delete(timer);
globalThis.document = { hasFocus: () => true, visibilityState: "visible", querySelector: () => null };
session.value = { ...session.value, cluster: "closed", account: true };
startPositions(reloadJoined);

function pass(ms) {
  now += ms;
  for (const [timer, { run, at }] of [...timers]) if (at <= now && timers.delete(timer)) run();
}

/** A cluster with accounts, in which each message of bob mentions the user. */
class Cluster extends Gateway {
  /** By thread. The conversation's own position is under `undefined`. */
  positions = new Map();
  done = new Set();
  revision = 0;

  meant = () => this.messages.filter(({ user }) => user === "bob");
  isNew = ({ id, thread }) => id > (this.positions.get(thread) ?? "") && !this.done.has(id);

  serve(method, url, options) {
    if (url.pathname === "/v1/groups") return { status: 200, body: {} };
    if (url.pathname === "/v1/me/changes") return { status: 200, body: this.#changes(url.searchParams.get("since")) };
    if (url.pathname === "/v1/me/read") return { status: 200, body: this.#store(options.body.positions) };
    const body = this.#inbox(url.pathname.split("/").slice(2), url.searchParams, options);
    return body ? { status: 200, body } : super.serve(method, url, options);
  }

  #stored = () => ({ read: this.positions.get(undefined), read_revision: String(1e6 + this.revision) });

  #store(moves) {
    const move = moves.find(({ channel }) => channel === this.channel);
    if (!move) return { positions: [] };

    this.positions.set(undefined, move.read);
    this.revision += 1;
    this.events.push({ type: "conversation_read", channel: { name: this.channel }, ...this.#stored() });
    return { positions: [{ channel: this.channel, ...this.#stored() }] };
  }

  #changes(old) {
    const conversations = this.#inbox(["me"], null, {}).conversations.map((one) => ({ ...one, ...this.#stored() }));
    const inbox = this.#inbox(["inbox", "summary"], null, {});
    const since = JSON.stringify([conversations, inbox.items.map(({ id }) => id)]);
    if (since === old && this.isJoined) return { since, conversations: [], inbox: { items: [] } };
    return { since, whole: !old, conversations, inbox };
  }

  #inbox([kind, name, part], query, { body }) {
    const [channel, read] = [{ name: this.channel }, this.positions.get(undefined)];
    if (kind === "me") {
      const newest = this.messages.findLast(({ thread }) => !thread)?.id;
      const mentions = this.meant().filter(({ id }) => id > (read ?? "")).length;
      return { conversations: this.isJoined ? [{ ...channel, newest, read, mentions }] : [] };
    }
    if (name === "summary") {
      return {
        items: this.meant().filter(this.isNew).reverse().map((one) => ({ ...one, reason: "mention" })),
        levels: {},
      };
    }
    if (part === "messages" && !body && !query.has("replies")) return this.page(() => true, query).body;
    if (part === "members") this.isJoined = true;
    else if (part === "read") this.positions.set(kind === "messages" ? name : undefined, query.get("id"));
    else if (name === "done") body.ids.forEach((id) => this.done.add(id));
    else return null;
    this.events.push({ type: "inbox_changed" });
    return {};
  }
}

class World {
  shown = new Set();
  /** How many rows the user has scrolled up. */
  above = 0;

  constructor(seed) {
    timelines.clear();
    summary.value = mirror.value = null;
    session.value = { ...session.value, changes: seed % 2 > 0 };
    this.random = randomOf(seed);
    const cluster = this.cluster = new Cluster(`seen-${seed}`);
    cluster.isJoined = seed % 3 > 0;
    this.first = cluster.post("bob", { text: "@ada" }).id;
    cluster.events = [];
    loadOwn();
    this.open();
  }

  any = (list) => list[this.random(list.length || 1)];

  open(thread) {
    this.view?.close();
    this.marker = new Marker(timelineOf(this.cluster.channel, thread));
    this.view = openTimeline(this.marker.timeline, { readUpTo: this.marker.begin() });
  }

  look(rows = ROWS) {
    const { ids } = this.marker.timeline.window.peek();
    const visible = ids.slice(0, ids.length - this.above).slice(-rows);
    visible.forEach((id) => this.shown.add(id));
    this.marker.look(visible);
  }

  hear(count) {
    for (const event of this.cluster.events.splice(0, count)) event.type === "reset" ? hearReset() : hearEvent(event);
  }

  step() {
    const { cluster, random, any } = this;
    const [response, look] = [() => any(cluster.requests)?.answer(), () => this.look()];
    const thread = random(3) ? undefined : this.first;
    const often = [response, response, response, look, look, () => any(cluster.requests)?.run(), () => pass(600)];
    const sometimes = [
      () => this.hear(1),
      () => this.hear(20),
      () => cluster.post("bob", { text: "@ada", thread }),
      () => cluster.post("bob", { text: "@ada", thread }),
      () => send({ channel: cluster.channel, thread, text: `own ${now}` }),
      () => this.above = random(2) && random(8),
    ];
    const rarely = [
      () => cluster.post("ada", { text: "from another device" }),
      () => [...cluster.requests].forEach((request) => request.lose()),
      () => cluster.events = [{ type: "reset" }],
      () => this.open(thread),
      reloadJoined,
    ];
    any(random(3) ? often : random(4) ? sometimes : rarely)();
  }

  check() {
    for (const message of this.cluster.meant().filter(({ id }) => !this.shown.has(id))) {
      assert.ok(this.cluster.isNew(message), `the cluster has lost ${message.id}`);
      assert.ok(message.thread || message.id > readUpTo(message.channel), `the page has passed ${message.id}`);
    }
  }

  /** Everything arrives, and the user looks at all messages of a list. */
  async read(thread) {
    this.above = 0;
    this.open(thread);
    for (let calm = 0; calm < 3; calm = this.cluster.requests.length || timers.size ? 0 : calm + 1) {
      this.hear(1_000);
      this.look(1_000);
      pass(600);
      await (this.cluster.requests[0]?.answer() ?? settle());
    }
  }
}

test("a message counts as seen only if it was on the screen, and then it does", () =>
  eachSeed(100, async (seed) => {
    const world = new World(seed);
    for (let step = 0; step < STEPS; step += 1) {
      world.step();
      await settle();
      world.check();
    }
    await world.read();
    world.check();
    await world.read(world.first);
    world.view.close();
    assert.deepEqual([newItems.value, world.cluster.meant().filter(world.cluster.isNew)], [[], []]);
  }));

test("the count of missed messages does not grow with those that the user sees", async () => {
  const world = new World(2e6);
  await world.read();
  for (const arrivals of [ROWS + 4, 1, 3, ROWS]) {
    for (let count = 0; count < arrivals; count += 1) world.cluster.post("bob", { text: "news" });
    world.hear(1_000);
    await settle();
    world.look();
    pass(600);
    world.look();
    assert.equal(world.marker.countMissed().words, "4 new messages");
  }
  await world.read();
});

test("nothing is seen behind a dialog, or after the user has walked away", async () => {
  const states = [[document, "querySelector", () => "a picture"], [Date, "now", () => begun + 61_000]];
  for (const [number, [object, name, state]] of states.entries()) {
    const [world, usual] = [new World(1e6 + number), object[name]];
    object[name] = state;
    await world.read();
    assert.equal(newItems.value.length, 1);
    object[name] = usual;
    await world.read();
    assert.equal(newItems.value.length, 0);
  }
});

test("a browser that was away learns of a message that another one has marked as unread", async () => {
  const world = new World(1e7);
  await world.read();
  world.cluster.positions.set(undefined, NOTHING_READ);
  Date.now = () => begun + 61_000;
  hearReset();
  await world.read();
  assert.equal(newItems.value.length, 1);
});
