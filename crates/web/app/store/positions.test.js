// Read positions of several devices and tabs, with late and lost responses. `SEED=7` runs one seed, `SEEDS=500` more.

import assert from "node:assert";
import { test } from "node:test";
import { settle } from "../../tools/gateway.js";
import { eachSeed, randomOf } from "../../tools/seeds.js";
import { Positions } from "./positions.js";

let now = 0;
let lastTimer = 0;
const timers = new Map();
globalThis.setTimeout = (run, ms) => timers.set(++lastTimer, { run, at: now + ms }) && lastTimer;
globalThis.clearTimeout = (timer) => timers.delete(timer);

function pass(ms) {
  now += ms;
  for (const [timer, { run, at }] of [...timers]) if (at <= now && timers.delete(timer)) run();
}

const KEYS = ["a", "b"];
const id = (number) => String(number).padStart(6, "0");

class Cluster {
  stored = new Map();
  revision = 0;
  tabs = [];
  /** Each has `run()`, `answer(answer?)` and `lose()`. */
  requests = [];
  writes = 0;

  constructor() {
    timers.clear();
  }

  at = (key) => Number(this.stored.get(key)?.read ?? 0);

  store(channel, read) {
    if (this.stored.get(channel)?.read !== read) {
      this.stored.set(channel, { channel, read, read_revision: id(++this.revision) });
      for (const tab of this.tabs) tab.events.push(this.stored.get(channel));
    }
    return this.stored.get(channel);
  }

  put(body) {
    this.writes += 1;
    return { status: 200, body: { positions: body.positions.map((one) => this.store(one.channel, one.read)) } };
  }

  list = () => KEYS.map((name) => ({ name, ...this.stored.get(name) }));

  ask(tab, serve) {
    return new Promise((resolve) => {
      const request = {
        tab,
        run: () => request.result ??= serve(),
        lose: () => request.answer(null),
        answer: (response = request.run()) => {
          this.requests = this.requests.filter((other) => other !== request);
          resolve(response);
          return settle();
        },
      };
      if (this.tabs.includes(tab)) this.requests.push(request);
    });
  }

  /** Everything arrives. */
  async calm() {
    for (let round = 0; round === 0 || timers.size || this.requests.length; round += 1) {
      assert.ok(round < 100, "the tabs never rest");
      while (this.requests.length) await this.requests[0].answer();
      for (const tab of this.tabs) tab.hear();
      for (const tab of this.tabs) tab.positions.followTabs();
      pass(5_000);
    }
  }
}

class Tab {
  shown = new Map();
  events = [];
  told = [];

  constructor(cluster, browser = { kept: "{}" }, own = {}) {
    Object.assign(this, { cluster, browser });
    cluster.tabs.push(this);
    this.positions = new Positions({
      put: (_, body) => cluster.ask(this, () => cluster.put(body)),
      refresh: () => this.refresh(),
      load: () => JSON.parse(browser.kept),
      save: (all) => cluster.tabs.includes(this) && (browser.kept = JSON.stringify(all)),
      show: (key, read) => this.shown.set(key, read),
      onStored: (_, mayBeBack) => this.told.push(mayBeBack),
    });
    this.positions.start(own);
    this.refresh();
  }

  at = (key) => Number(this.shown.get(key) ?? 0);
  move = (key, number) => this.positions.move(key, id(number));

  /** One call at a time, which is repeated until it has a response. */
  async refresh() {
    this.wantsList = true;
    while (this.wantsList && !this.isListing) {
      Object.assign(this, { wantsList: false, isListing: true });
      const learn = this.positions.expect();
      const list = await this.cluster.ask(this, this.cluster.list);
      if (list) learn(list, true);
      Object.assign(this, { wantsList: this.wantsList || !list, isListing: false });
    }
  }

  hear(count = Infinity) {
    for (const event of this.events.splice(0, count)) this.positions.hear(event.channel, event);
  }

  reset() {
    this.events = [];
    this.refresh();
  }

  close() {
    this.cluster.tabs = this.cluster.tabs.filter((tab) => tab !== this);
    this.cluster.requests = this.cluster.requests.filter(({ tab }) => tab !== this);
  }

  reload() {
    this.close();
    return new Tab(this.cluster, this.browser);
  }
}

/** One tab, with the stored position 10 in `a`. */
async function begin() {
  const cluster = new Cluster();
  cluster.store("a", id(10));
  const tab = new Tab(cluster);
  await cluster.calm();
  return { cluster, tab };
}

test("all moves leave together after 1 s, and the next ones 10 s after the answer", async () => {
  const { cluster, tab } = await begin();
  for (const key of KEYS) tab.move(key, 11);
  pass(1_000);
  tab.move("a", 12);
  pass(15_000);
  await cluster.requests[0].answer();

  pass(9_999);
  assert.deepEqual([cluster.requests.length, cluster.at("a"), cluster.at("b"), tab.at("a")], [0, 11, 11, 12]);
  pass(1);
  await cluster.requests[0].answer();
  assert.deepEqual([cluster.writes, cluster.at("a")], [2, 12]);
});

test("the higher revision wins, and each one is told once", async () => {
  const { cluster, tab } = await begin();
  tab.move("a", 20);
  await cluster.calm();

  tab.refresh();
  cluster.requests[0].run();
  cluster.store("a", id(5));
  tab.hear();
  tab.events.push({ channel: "a", read: id(20), read_revision: id(2) });
  await cluster.calm();
  assert.deepEqual([tab.at("a"), tab.told], [5, [false, true]]);
});

test("after a restore, a whole answer lowers the revision and forgets unlisted channels", async () => {
  const { cluster, tab } = await begin();
  const backup = new Map(cluster.stored);
  for (const key of ["a", "later"]) tab.move(key, 20);
  await cluster.calm();

  cluster.stored = backup;
  tab.reset();
  await cluster.calm();
  assert.deepEqual([tab.at("a"), tab.at("later")], [10, 0]);
});

test("an old move forward does not undo a later mark as unread, and a move back is always sent", async () => {
  const fail = (tab) => [pass(1_000), tab.cluster.requests[0].lose()][1];
  for (const interrupt of [fail, (tab) => tab.reload(), (tab) => tab.hear()]) {
    for (const [own, other, expected] of [[20, 5, 5], [20, 10, 20], [3, 5, 3], [20, 30, 30]]) {
      const { cluster, tab } = await begin();
      tab.move("a", own);
      cluster.store("a", id(other));
      await interrupt(tab);
      await cluster.calm();
      assert.deepEqual([cluster.at("a"), cluster.tabs[0].at("a")], [expected, expected]);
    }
  }
});

test("a move back that a hidden page sends outlasts the request that it has overtaken", async () => {
  const { cluster, tab } = await begin();
  tab.move("a", 20);
  pass(1_000);
  tab.move("a", 15);
  tab.positions.send(true);

  await cluster.requests[1].answer();
  await cluster.calm();
  assert.equal(cluster.at("a"), 15);
});

test("a refused move is dropped", async () => {
  const { cluster, tab } = await begin();
  tab.move("a", 20);
  pass(1_000);
  await cluster.requests[0].answer({ status: 200, body: { positions: [], refused: [{ channel: "a" }] } });
  assert.equal(tab.at("a"), 10);
});

test("a second tab shows a move at once, and sends it only if the first has gone", async () => {
  const { cluster, tab } = await begin();
  const second = new Tab(cluster, tab.browser);
  tab.move("a", 20);
  second.positions.followTabs();
  assert.equal(second.at("a"), 20);
  await cluster.calm();

  tab.move("a", 30);
  tab.close();
  await cluster.calm();
  assert.deepEqual([cluster.writes, cluster.at("a")], [2, 30]);
});

test("the positions of an open cluster count where the closed one has none", async () => {
  const { cluster } = await begin();
  new Tab(cluster, undefined, { a: id(20), b: id(20) });
  await cluster.calm();
  assert.deepEqual(KEYS.map(cluster.at), [10, 20]);
});

/** Returns a step of the network, or with `hasFaults` also a fault. */
function anyStep(cluster, random, hasFaults) {
  const any = (list) => list[random(list.length || 1)];
  const tab = any(cluster.tabs);
  const request = any(cluster.requests);
  const usual = [() => request?.run(), () => request?.answer(), () => tab.hear(1), () => pass(random(4_000))];
  const rare = [() => tab.refresh(), () => tab.positions.followTabs()];
  const faults = [() => request?.lose(), () => tab.reload(), () => tab.reset(), () => tab.positions.send(true)];
  return any(random(4) ? usual : hasFaults ? [...rare, ...faults] : rare);
}

test("two devices end at the stored position, and none hides what its user has marked as unread", () =>
  eachSeed(200, async (seed) => {
    const random = randomOf(seed);
    const cluster = new Cluster();
    const hasFaults = seed % 3 > 0;
    const laptop = new Tab(cluster).browser;
    const phone = new Tab(cluster).browser;
    if (seed % 2) new Tab(cluster, phone);

    // All tabs move `b`. Only the laptop moves `a`, so its last move must count.
    let wanted = 0;
    const writer = () => cluster.tabs.find(({ browser }) => browser === laptop);
    const next = (from) => random(4) ? from + 1 + random(3) : 1 + random(from + 1);
    const isRight = (position) => hasFaults ? position <= wanted : position === wanted;
    for (let step = 0; step < 300; step += 1) {
      const tab = cluster.tabs[random(cluster.tabs.length)];
      if (random(6)) anyStep(cluster, random, hasFaults)();
      else if (random(2)) tab.move("b", next(tab.at("b")));
      else writer().move("a", wanted = next(writer().at("a")));

      await settle();
      assert.ok(isRight(writer().at("a")), `step ${step}: ${writer().at("a")} for ${wanted}`);
    }

    await cluster.calm();
    assert.ok(isRight(cluster.at("a")), `${cluster.at("a")} is stored for ${wanted}`);
    for (const tab of cluster.tabs) assert.deepEqual(KEYS.map(tab.at), KEYS.map(cluster.at));
  }));

test("a burst of events is saved once", () => {
  timers.clear();
  const saved = [];
  const positions = new Positions({ load: () => ({}), save: (all) => saved.push(all), show() {}, onStored() {} });

  for (let number = 0; number < 500; number++) positions.hear(id(number), { read: id(1), read_revision: id(1) });
  pass(1_000);

  assert.deepEqual(saved.map((all) => Object.keys(all).length), [500]);
});
