import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway } from "../../../tools/gateway.js";
import { postForward } from "./forwarding.js";

/** A dialog that shows Bo's message. `before` runs ahead of each request, and may return "lose" for its response. */
function dialog(fields = {}) {
  const gateway = new Gateway("general");
  const source = gateway.post("bo", { text: "Friday", ...fields });
  const state = { source, shown: structuredClone(source), posts: new Map() };
  const onChange = (message) => state.shown = message;
  const tries = { keys: new Map(), copies: new Map(), signal: new AbortController().signal, onFile() {}, onChange };

  gateway.serve = (_method, _url, { key, body }) => {
    if (!body?.forward) return { status: 200, body: { message: source } };
    if (!state.posts.has(key)) {
      if ((body.forward_text ?? source.text) !== source.text) return { status: 422, body: { code: "source_changed" } };
      state.posts.set(key, gateway.post("ada", { ...body, forwarded: { text: source.text } }));
    }
    return { status: 201, body: { message: state.posts.get(key) } };
  };
  state.texts = () => [...state.posts.values()].map(({ forwarded }) => forwarded.text);
  state.press = async (before = () => {}) => {
    const result = postForward(state.shown, { key: "general" }, "", tries).then(() => "sent", ({ message }) => message);
    let hasEnded = false;
    result.then(() => hasEnded = true);
    while (!hasEnded && !gateway.requests.length) await new Promise((resolve) => setTimeout(resolve));

    for (let request; (request = gateway.requests[0]);) {
      const isLost = before(request) === "lose";
      request.run();
      await (isLost ? request.lose() : request.answer());
    }
    return result;
  };
  return state;
}

test("an edited source is shown before it is forwarded", async () => {
  const one = dialog();
  one.source.text = "secret";
  assert.match(await one.press(), /has changed/);
  assert.deepEqual([one.posts.size, one.shown.text], [0, "secret"]);
  assert.deepEqual([await one.press(), one.texts()], ["sent", ["secret"]]);
});

test("a change while the files are copied stops the forward", async () => {
  for (const change of [{ text: "secret" }, { files: [] }, { deleted_at: "now" }]) {
    const one = dialog({ files: [{ id: "f", name: "plan" }] });
    globalThis.fetch = () => {
      Object.assign(one.source, change);
      return Promise.resolve(Response.json({ file: { id: "copy" } }, { status: 201 }));
    };
    assert.match(await one.press(), /changed|deleted/);
    assert.equal(one.posts.size, 0);
  }
});

test("a copy that fails because its file was removed shows the source again", async () => {
  const one = dialog({ files: [{ id: "f", name: "plan" }] });
  one.source.files = [];
  globalThis.fetch = () => Promise.resolve(Response.json({ code: "file_not_found" }, { status: 404 }));
  assert.match(await one.press(), /has changed/);
  assert.deepEqual([await one.press(), one.texts()], ["sent", ["Friday"]]);
});

test("an edit that overtakes the post refuses it, and is shown", async () => {
  const one = dialog();
  assert.match(await one.press(({ body }) => body?.forward && (one.source.text = "secret")), /has changed/);
  assert.deepEqual([one.texts(), one.shown.text], [[], "secret"]);
  assert.deepEqual([await one.press(), one.texts()], ["sent", ["secret"]]);
});

test("an edit after a lost answer does not double the forward", async () => {
  const one = dialog();
  await one.press(({ body }) => body?.forward && "lose");
  one.source.text = "secret";
  assert.match(await one.press(), /has changed/);
  assert.deepEqual([await one.press(), one.texts()], ["sent", ["Friday"]]);
});

test("a message that still grows is not forwarded", async () => {
  const one = dialog({ stream: { state: "growing" } });
  assert.match(await one.press(), /still being written/);
  assert.equal(one.posts.size, 0);
});
