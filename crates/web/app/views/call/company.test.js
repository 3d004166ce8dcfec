import assert from "node:assert/strict";
import { callWith, logCall, openDevices, pass, world } from "../../../tools/calls.js";

const { callHere } = await import("../../store/calls.js");
const { notice } = await import("../../store/notice.js");
const { closure } = await import("./company.js");
const { callDevices } = await import("./devices.js");

const DIRECT = "D".repeat(21);
const BOTH = ["ada", "bob"];
const RINGING = { ringing: [{ user: "bob", by: "ada" }] };

Deno.test("a direct call ends with its unanswered ring", async () => {
  await callWith(DIRECT, ["ada"]);
  await logCall(DIRECT, RINGING);
  await pass(45_000);
  assert.deepEqual(openDevices(), ["microphone"]);

  await logCall(DIRECT, {});
  assert.deepEqual([openDevices(), callHere.value], [[], ""]);
  assert.match(notice.value.text, /^Nobody has answered/);
});

Deno.test("a ring that ends with an answer ends no call", async () => {
  const peer = await callWith(DIRECT, ["ada"]);
  await logCall(DIRECT, RINGING);
  await logCall(DIRECT, { people: BOTH });
  await peer.has(BOTH);
  await pass(90_000);
  assert.deepEqual(openDevices(), ["microphone"]);
});

Deno.test("the devices close when the other leaves a direct call, and the page leaves 30 s later", async () => {
  const peer = await callWith(DIRECT, BOTH);
  await callDevices.turnOn("screen");
  await peer.has(["ada"]);
  assert.deepEqual([openDevices(), callHere.value], [[], DIRECT]);
  await pass(30_000);
  assert.deepEqual([openDevices(), callHere.value], [[], ""]);
});

Deno.test("only devices that were on return, only with the same person, and a camera only within 10 s", async () => {
  const cases = [
    ["bob", false, 9_000, ["microphone", "camera"]],
    ["bob", false, 10_000, ["microphone"]],
    ["bob", true, 0, ["camera"]],
    ["bob", true, 10_000, []],
    ["cy", false, 0, []],
  ];
  for (const [user, isMuted, awayMs, expected] of cases) {
    const peer = await callWith(DIRECT, BOTH);
    await callDevices.turnOn("camera");
    if (isMuted) callDevices.turnOff("microphone");
    await peer.has(["ada"]);
    assert.deepEqual(openDevices(), []);
    await pass(awayMs);
    await peer.has(["ada", user]);
    assert.deepEqual(openDevices(), expected);
  }
});

Deno.test("a microphone that is muted during the wait stays muted", async () => {
  const peer = await callWith(DIRECT, BOTH);
  await peer.has(["ada"]);
  await callDevices.turnOn("microphone");
  callDevices.turnOff("microphone");
  await peer.has(BOTH);
  assert.equal(callDevices.isOn("microphone"), false);
});

Deno.test("the other's short fault ends no shared screen", async () => {
  const peer = await callWith(DIRECT, ["ada", { user: "bob", weak: true }]);
  await callDevices.turnOn("screen");
  await peer.has(["ada"]);
  assert.deepEqual(openDevices(), ["microphone", "screen"]);
  await pass(10_000);
  assert.deepEqual(openDevices(), []);
});

Deno.test("each 60 s alone in a channel close the devices, also a muted one, and a newcomer opens none", async () => {
  const peer = await callWith("general", ["ada"]);
  for (const isMuted of [true, false]) {
    await callDevices.turnOn("microphone");
    if (isMuted) callDevices.turnOff("microphone");
    await pass(59_000);
    assert.deepEqual([openDevices(), closure.value], [["microphone"], null]);
    await pass(1_000);
    assert.deepEqual([openDevices(), closure.value], [[], "alone"]);
  }
  await peer.has(BOTH);
  assert.deepEqual([openDevices(), callHere.value], [[], "general"]);
});

Deno.test("a ring, an arrival, a departure and a lost connection each have their tone", async () => {
  const peer = await callWith("general", ["ada"]);
  const notesOf = (step) => step.then(() => world.notes.splice(0));
  assert.deepEqual(await notesOf(logCall("general", RINGING)), [440, 440]);
  assert.deepEqual(await notesOf(peer.has(BOTH)), [523, 784]);
  await logCall("general", { people: BOTH });
  assert.deepEqual(await notesOf(pass(5_000)), []);
  assert.deepEqual(await notesOf(peer.has(["ada"])), [784, 523]);

  peer.say({ type: "end", reason: "moved" });
  assert.deepEqual(await notesOf(pass()), [392, 330, 262]);
});

Deno.test("the others see a microphone as muted while the system mutes it", async () => {
  const peer = await callWith("general", BOTH);
  const [track] = world.tracks;
  for (const isMuted of [true, false]) {
    track.muted = isMuted;
    track[isMuted ? "onmute" : "onunmute"]();
    await pass();
    assert.equal(callDevices.isSilenced(), isMuted);
    assert.equal(peer.told.findLast((one) => "microphone" in one).microphone, !isMuted);
  }
});
