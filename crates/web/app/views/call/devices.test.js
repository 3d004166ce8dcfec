import "../../../tools/storage.js";
import assert from "node:assert/strict";
import { captures } from "../../store/captures.js";
import { Recording } from "../composer/voice/recording.js";
import { callDevices } from "./devices.js";

const { failure, tracks } = callDevices;
const SOURCES = ["microphone", "camera"];

/** Devices as in Chromium, which obeys only an exact id. Returns the requested ids. @param {string[]} ids @param {string} [refusal] */
function plugIn(ids, refusal) {
  const requests = [];
  const response = (id) => {
    if (refusal) throw new DOMException("", refusal);
    if (!ids.length) throw new DOMException("", "NotFoundError");
    if (!ids.includes(id)) throw new DOMException("", "OverconstrainedError");
    return { getTracks: () => [{ id, stop() {} }] };
  };
  const getUserMedia = ({ audio, video }) => {
    const id = (audio ?? video).deviceId?.exact ?? "default";
    requests.push(id);
    return Promise.resolve(id).then(response);
  };

  callDevices.closeAll();
  navigator.mediaDevices = { getUserMedia };
  return requests;
}

/** A timer runs after all answers of the devices, because those are microtasks. */
const answered = () => new Promise((done) => setTimeout(done));

for (const source of SOURCES) {
  Deno.test(`a call uses the chosen ${source}, and changes it at once`, async () => {
    plugIn(["default", "usb", "headset"]);
    callDevices.choose(source, "usb");
    await callDevices.turnOn(source);
    assert.equal(tracks.value[source].id, "usb");

    callDevices.choose(source, "headset");
    await answered();
    assert.equal(tracks.value[source].id, "headset");
  });

  Deno.test(`a choice counts while the ${source} is still starting`, async () => {
    plugIn(["default", "usb", "headset"]);
    await callDevices.turnOn(source);

    callDevices.choose(source, "usb");
    callDevices.choose(source, "headset");
    await answered();
    assert.equal(tracks.value[source].id, "headset");
  });

  Deno.test(`the default ${source} stands in until the chosen one returns`, async () => {
    plugIn(["default"]);
    callDevices.choose(source, "usb");
    await callDevices.turnOn(source);
    assert.deepEqual([tracks.value[source].id, failure.value], ["default", null]);

    plugIn([]);
    await callDevices.turnOn(source);
    assert.deepEqual(failure.value, { source, name: "NotFoundError" });

    plugIn(["default", "usb"]);
    await callDevices.turnOn(source);
    assert.equal(tracks.value[source].id, "usb");
  });

  Deno.test(`a refused or busy ${source} is reported, and no other one is tried`, async () => {
    for (const name of ["NotAllowedError", "NotReadableError"]) {
      const requests = plugIn(["default", "usb"], name);
      callDevices.choose(source, "usb");
      await callDevices.turnOn(source);
      assert.deepEqual([requests, failure.value], [["usb"], { source, name }]);
    }
  });
}

Deno.test("a voice message uses the chosen microphone, or the default one if it is gone", async () => {
  const requests = plugIn(["default"]);
  callDevices.choose("microphone", "usb");

  const recording = new Recording();
  await assert.rejects(recording.start(), /cannot record/, "Deno has no recorder");
  assert.deepEqual(captures.value, []);
  assert.deepEqual(requests, ["usb", "default"]);
});
