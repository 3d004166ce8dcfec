import assert from "node:assert/strict";
import { eachSeed, randomOf } from "../../tools/seeds.js";
import { DraftSync, merged } from "./draft-sync.js";

const PLACES = [{ channel: "general" }, { channel: "general", thread: "1.2" }];
const keyOf = ({ thread }) => thread ?? "";

async function settle() {
  for (let turn = 0; turn < 20; turn += 1) await null;
}

class Cluster {
  drafts = new Map();
  revision = 0;
  devices = [];
  /** Each step lets a request take effect, or gives or loses its response. */
  steps = [];
  loses = () => false;

  /** Whether a request may take effect after its device has given up on it. */
  delays = true;

  request(work) {
    return new Promise((resolve, reject) => {
      const lose = this.loses() && (() => reject(new Error("lost")));
      this.steps.push(() => {
        const response = work();
        this.steps.push(lose || (() => resolve(response)));
      });
      if (lose && this.delays) this.steps.push(lose);
    });
  }

  save(place, text, revision) {
    if ((this.drafts.get(keyOf(place))?.revision ?? null) !== revision) return "conflict";
    if (text) this.drafts.set(keyOf(place), { ...place, text, revision: ++this.revision });
    else this.drafts.delete(keyOf(place));
    for (const device of this.devices) this.steps.push(() => device.sync.noteEvent());
    return { revision: text ? this.revision : null };
  }
}

class Device {
  drafts = new Map(PLACES.map((place) => [keyOf(place), { text: "" }]));
  isRunning = false;

  constructor(cluster) {
    cluster.devices.push(this);
    this.sync = new DraftSync({
      places: () => PLACES,
      get: (place) => this.drafts.get(keyOf(place)),
      set: (place, fields) => this.set(place, fields),
      list: () => cluster.request(() => [...cluster.drafts.values()]).catch(() => null),
      save: (...fields) => cluster.request(() => cluster.save(...fields)),
    });
  }

  set(place, fields) {
    this.drafts.set(keyOf(place), { ...this.drafts.get(keyOf(place)), ...fields });
  }

  textAt(place) {
    return this.drafts.get(keyOf(place)).text;
  }

  type(place, text) {
    this.set(place, { text });
    this.sync.noteChange(place);
  }

  run() {
    if (this.isRunning) return;
    this.isRunning = true;
    this.sync.run(true).catch(() => {}).finally(() => this.isRunning = false);
  }
}

/** Returns the words that were typed, and neither sent nor deleted. */
async function play(random, cluster, writers) {
  const kept = new Set();
  const pick = (list) => list[random(list.length)];
  const step = () => cluster.steps.splice(random(cluster.steps.length || 1), 1)[0]?.();
  cluster.loses = () => !random(5);
  for (let turn = 0; turn < 150; turn += 1) {
    const [device, place, word] = [pick(writers), pick(PLACES), `w${turn}.`];
    const text = device.textAt(place);
    const action = random(12);
    if (action < 2) {
      device.type(place, pick([`${text} ${word}`, `${word} ${text}`, `${text}\n${word}`]));
      kept.add(word);
    } else if (action === 2 && !random(2)) {
      const removed = random(2) ? text : text.match(/w\d+\./)?.[0] ?? "";
      for (const one of removed.match(/w\d+\./g) ?? []) kept.delete(one);
      device.type(place, text.replace(removed, ""));
    } else if (action < 6) pick(cluster.devices).run();
    else step();
    await settle();
  }
  cluster.loses = () => false;
  for (let calm = 0; calm < 3; calm = cluster.steps.length ? 0 : calm + 1) {
    step();
    cluster.devices.forEach((device) => device.run());
    await settle();
  }
  return kept;
}

Deno.test("two devices end with the same drafts, and no typed word is lost", () =>
  eachSeed(300, async (seed) => {
    const cluster = new Cluster();
    const [laptop, phone] = [new Device(cluster), new Device(cluster)];
    const kept = await play(randomOf(seed), cluster, [laptop, phone]);
    for (const place of PLACES) assert.equal(laptop.textAt(place).trim(), phone.textAt(place).trim());
    const all = PLACES.map((place) => laptop.textAt(place)).join();
    assert.deepEqual([...kept].filter((word) => !all.includes(word)), []);
  }));

Deno.test("a device that only reads changes nothing, and lost answers bring no text back", () =>
  eachSeed(300, async (seed) => {
    const cluster = new Cluster();
    const [laptop, phone] = [new Device(cluster), new Device(cluster)];
    cluster.delays = false;
    const kept = await play(randomOf(seed), cluster, [laptop]);
    const words = PLACES.map((place) => phone.textAt(place)).join().match(/w\d+\./g) ?? [];
    assert.deepEqual(words.sort(), [...kept].sort());
  }));

Deno.test("a merge keeps both texts, and what they share once", () => {
  assert.equal(merged("Hi", "Hi", ""), "");
  assert.equal(merged("Hi", "Hi all", ""), "Hi all");
  assert.equal(merged("Hi", "", "Hi all"), "Hi all");
  assert.equal(merged("Hi", "Hi a", "Hi all"), "Hi all");
  assert.equal(merged("Hi\n", "Hi\nmine", "Hi\ntheirs"), "Hi\nmine\ntheirs");
});

Deno.test("a merge drops the lines that either device has sent or changed", () => {
  assert.equal(merged("Hi\n\nold", "Hi\n\nold\nnew\n\nend", ""), "new\n\nend");
  assert.equal(merged("a\nb", "a 1\nb", "a\nb 2"), "a 1\nb 2");
  assert.equal(merged("x\nx", "x\nmine", "x\ntheirs"), "x\nmine\ntheirs");
});

for (const isMergeSaved of [false, true]) {
  Deno.test(`a sent line does not return with a merge that is ${isMergeSaved ? "saved" : "not yet saved"}`, async () => {
    const [cluster, [place]] = [new Cluster(), PLACES];
    const [laptop, phone] = [new Device(cluster), new Device(cluster)];
    cluster.request = (work) => Promise.resolve(work());
    const sync = (device, saves = true) => {
      device.sync.noteEvent();
      return device.sync.run(saves);
    };
    laptop.type(place, "Base");
    for (const device of [laptop, phone]) await sync(device);
    phone.type(place, "Base OFF");
    laptop.type(place, "Base ON");
    await sync(laptop);
    await sync(phone, isMergeSaved);
    assert.equal(phone.textAt(place), "Base OFF\nBase ON");
    laptop.type(place, "");
    for (const device of [laptop, phone, laptop]) await sync(device);
    assert.deepEqual([laptop.textAt(place), phone.textAt(place)], ["Base OFF", "Base OFF"]);
  });
}
