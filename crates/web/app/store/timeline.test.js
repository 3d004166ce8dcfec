// Random posts, edits, scrolling, lost responses, reconnections and resets. `SEED=7` runs one seed, `SEEDS=500` more.

import assert from "node:assert";
import { test } from "node:test";
import { Gateway, settle } from "../../tools/gateway.js";
import { eachSeed, randomOf } from "../../tools/seeds.js";
import { endPauses } from "../api/retry.js";
import { hearEvent, hearReset } from "./events.js";
import { countMessages, peekMessage } from "./messages.js";
import { outbox, pendingIn, send } from "./outbox.js";
import { WINDOW_MAX } from "./timeline.js";
import { openTimeline, timelineOf, timelines } from "./timelines.js";

const STEPS = 400;

/** A reader of one conversation or thread, and all that can happen to them. */
class World {
  sent = [];
  /** The store has heard of all messages up to this one, or of a reset after it. */
  heardUpTo = "";

  constructor(seed) {
    timelines.clear();
    const random = this.random = randomOf(seed);
    const gateway = this.gateway = new Gateway(`channel-${seed}`);
    gateway.pageSize = (limit) => (random(5) ? limit : 1 + random(limit));
    this.thread = seed % 4 ? undefined : gateway.post("bob", { text: "first" }).id;
    this.postMany([0, 30, 700][random(3)]);
    this.heardUpTo = gateway.events.splice(0).at(-1)?.message.id ?? "";
    this.timeline = timelineOf(gateway.channel, this.thread);
    this.view = openTimeline(this.timeline);
  }

  any = (list) => list[this.random(list.length || 1)];
  listed = () => this.gateway.messages.filter(({ thread }) => thread === this.thread);

  postMany(count) {
    for (let n = 0; n < count; n += 1) {
      this.gateway.post("bob", { text: "hello", thread: this.random(10) ? this.thread : "1600000000.000000" });
    }
  }

  hear(count) {
    for (const event of this.gateway.events.splice(0, count)) {
      if (event.type === "reset") hearReset();
      else hearEvent(event);
      if (event.type !== "message_edited") this.heardUpTo = event.message?.id ?? this.heardUpTo;
    }
  }

  step() {
    const { gateway, timeline, random, any } = this;
    const response = () => any(gateway.requests)?.answer();
    const run = () => any(gateway.requests)?.run();
    const often = [
      response,
      response,
      response,
      run,
      run,
      () => this.hear(1 + random(3)),
      () => this.hear(200),
      endPauses,
    ];
    const sometimes = [
      () => this.postMany(1),
      () => this.postMany(random(4) ? 3 : 150),
      () => timeline.loadOlder(),
      () => timeline.loadOlder(),
      () => timeline.loadNewer(),
      () => timeline.isFollowing = !timeline.isFollowing,
      () => {
        const message = any(this.listed().slice(-100));
        if (message?.user === "bob") gateway.edit(message, `edit ${random(1_000)}`);
      },
      () =>
        send({ channel: gateway.channel, thread: this.thread, text: `own ${this.sent.push(this.sent.length) - 1}` }),
    ];
    const rarely = [
      () => timeline.loadNewest(),
      () => gateway.messages.length && timeline.loadAround(any(gateway.messages).id),
      () => [...gateway.requests].forEach((request) => request.lose()),
      () => gateway.events = [{ type: "reset", message: gateway.messages.at(-1) }],
      () => {
        this.view.close();
        this.view = openTimeline(timeline, { readUpTo: random(2) ? any(gateway.messages)?.id : null });
      },
    ];
    any(random(3) ? often : random(4) ? sometimes : rarely)();
  }

  check() {
    const { ids, isAtStart, isAtEnd, status } = this.timeline.window.peek();
    assert.notEqual(status, "missing");
    assert.ok(ids.length <= WINDOW_MAX, "the window is bounded");
    assert.ok(ids.every((id, at) => !at || ids[at - 1] < id), "no double, and in order");
    const texts = new Set(ids.map((id) => peekMessage(id).text));
    assert.ok(!pendingIn(this.timeline).some(({ text }) => texts.has(text)), "no message is also pending");
    if (status !== "ready" || this.timeline.isStale) return;
    const isInside = ({ id }) => (isAtStart || id >= ids[0]) && (isAtEnd || id <= ids.at(-1)) && id <= this.heardUpTo;
    const expected = this.listed().filter(isInside).map(({ id }) => id);
    assert.equal(ids.filter((id) => id <= this.heardUpTo).join(), expected.join(), "no gap");
  }

  /** Everything arrives. Then the store must equal the server. */
  async calm() {
    const { gateway, timeline } = this;
    while (gateway.requests.length || gateway.events.length || outbox.peek().length || timeline.isBusy) {
      this.hear(1_000);
      endPauses();
      await (gateway.requests[0]?.answer() ?? settle());
      this.check();
    }
    assert.ok(!timeline.isStale && timeline.window.peek().status === "ready");
    const texts = new Map(gateway.messages.map(({ id, text }) => [id, text]));
    for (const id of timeline.window.peek().ids) assert.equal(peekMessage(id).text, texts.get(id), "no old text");
    const own = gateway.messages.filter(({ user }) => user === "ada").map(({ text }) => text);
    assert.deepEqual(own, this.sent.map((n) => `own ${n}`), "each post is stored once, in order");
  }
}

test("a list never has a gap or a double", () =>
  eachSeed(30, async (seed) => {
    const world = new World(seed);
    for (let step = 0; step < STEPS; step += 1) {
      world.step();
      await settle();
      world.check();
    }
    await world.calm();
    world.view.close();
  }));

async function opened(gateway, place) {
  const timeline = timelineOf(gateway.channel);
  const view = openTimeline(timeline, place);
  await settle();
  while (gateway.requests.length) await gateway.requests[0].answer();
  return { timeline, view };
}

test("a conversation that opens at its read position has the last read message", async () => {
  const gateway = new Gateway("long");
  const all = Array.from({ length: 108 }, (_, n) => gateway.post("bob", { text: `${n}` }).id);
  const { timeline, view } = await opened(gateway, { readUpTo: all[2] });
  assert.deepEqual(timeline.window.peek().ids, all.slice(0, 103));
  view.close();
});

test("messages that have left the window are freed", async () => {
  timelines.clear();
  const gateway = new Gateway("busy");
  const { timeline } = await opened(gateway);
  for (let n = 0; n < 6_000; n += 1) hearEvent({ type: "message_posted", message: gateway.post("bob", { text: "x" }) });
  assert.equal(timeline.window.peek().ids.length, WINDOW_MAX);
  assert.ok(countMessages() < 2_000, `${countMessages()} messages`);
});

test("an edit that overtakes the answer to a read is not lost", async () => {
  const gateway = new Gateway("edited");
  const message = gateway.post("bob", { text: "old" });
  timelineOf(gateway.channel).loadNewest();
  await settle();
  gateway.requests[0].run();
  gateway.edit(message, "new");
  hearEvent(gateway.events.at(-1));
  while (gateway.requests.length) await gateway.requests[0].answer();
  assert.equal(peekMessage(message.id).text, "new");
});

test("a list that opens again does not take a read from before a reset", async () => {
  const gateway = new Gateway("reopened");
  openTimeline(timelineOf(gateway.channel)).close();
  await settle();
  gateway.requests[0].run();
  const { id } = gateway.post("bob", { text: "missed" });
  timelineOf(gateway.channel).reset();
  assert.deepEqual((await opened(gateway)).timeline.window.peek().ids, [id]);
});
