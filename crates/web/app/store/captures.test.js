import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { capture, captures, endCaptures } from "./captures.js";

/** Asks for a microphone. The browser answers in a microtask. */
function ask() {
  const stop = new AbortController();
  const track = { stop: () => track.isStopped = true };
  const reports = [];
  navigator.mediaDevices = { getUserMedia: () => Promise.resolve({ getTracks: () => [track] }) };
  const owner = { purpose: "call", signal: stop.signal, onEnd: (isLost) => reports.push(isLost) };
  return { stop, track, reports, answer: capture("microphone", owner, {}) };
}

/** Each way to end a capture, with what its owner is told. */
const ENDS = [
  [({ stop }) => stop.abort(), []],
  [endCaptures, [false]],
  [() => dispatchEvent(new Event("pagehide")), [false]],
];

Deno.test("a capture is listed exactly while its device is open", async () => {
  for (const [end, reports] of [...ENDS, [({ track }) => track.onended(), [true]]]) {
    const asked = ask();
    assert.deepEqual([await asked.answer], captures.value.map(({ track }) => track));
    end(asked);
    assert.deepEqual([captures.value, asked.track.isStopped, asked.reports], [[], true, reports]);
  }
});

Deno.test("a device that is granted after the end closes at once", async () => {
  for (const [end] of ENDS) {
    const asked = ask();
    end(asked);
    assert.deepEqual([await asked.answer, captures.value, asked.track.isStopped], [null, [], true]);
  }
});

Deno.test("no other module asks the browser for a device", () => {
  const app = new URL("../", import.meta.url);
  const modules = readdirSync(app, { recursive: true }).filter((path) => /(?<!\.test)\.js$/.test(path));
  const asks = (path) => /\.get(User|Display)Media\b/.test(readFileSync(new URL(path, app), "utf8"));
  assert.deepEqual(modules.filter(asks), ["store/captures.js"]);
});
