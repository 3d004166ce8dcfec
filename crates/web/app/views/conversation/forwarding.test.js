import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway } from "../../../tools/gateway.js";
import { NO_COMMENT } from "../text/stock.js";
import { postForward } from "./forwarding.js";

/** A dialog that shows Bo's message. `before` runs ahead of each request, and may return "lose" for its answer. */
function dialog(fields = {}, copyOf = ({ text }) => text) {
  const gateway = new Gateway("general");
  const source = gateway.post("bo", { text: "Friday", ...fields });
  const state = { source, shown: structuredClone(source), posts: new Map(), deleted: [], deletion: 200 };
  const onChange = (message) => state.shown = message;
  const tries = { keys: new Map(), copies: new Map(), signal: new AbortController().signal, onFile() {}, onChange };

  gateway.serve = (method, { pathname }, { key, body }) => {
    if (method === "DELETE") {
      state.deleted.push(pathname.split("/").at(-1));
      return { status: state.deletion, body: {} };
    }
    if (!body?.forward) return { status: 200, body: { message: source } };
    if (!state.posts.has(key)) {
      state.posts.set(key, gateway.post("ada", { ...body, forwarded: { text: copyOf(source) } }));
    }
    return { status: 201, body: { message: state.posts.get(key) } };
  };
  state.texts = () =>
    [...state.posts.values()].filter(({ id }) => !state.deleted.includes(id)).map(({ forwarded }) => forwarded.text);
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

test("a copy of an edit that overtook the post is deleted, or the user hears that it stays", async () => {
  const overtaken = (one) => one.press(({ body }) => body?.forward && (one.source.text = "secret"));
  const one = dialog();
  assert.match(await overtaken(one), /was deleted/);
  assert.deepEqual([one.texts(), one.shown.text], [[], "secret"]);
  assert.deepEqual([await one.press(), one.texts()], ["sent", ["secret"]]);

  assert.match(await overtaken(Object.assign(dialog(), { deletion: 403 })), /Delete the forward/);
});

test("an edit after a lost answer neither doubles nor deletes the forward", async () => {
  const one = dialog();
  await one.press(({ body }) => body?.forward && "lose");
  one.source.text = "secret";
  assert.match(await one.press(), /has changed/);
  assert.deepEqual([await one.press(), one.texts()], ["sent", ["Friday"]]);
});

test("the copy of a forward is no change", async () => {
  const long = "x".repeat(39_995);
  for (const [text, copy] of [[NO_COMMENT, "a\nb"], ["see", "see\n> @cy: a\n> b"], [long, `${long}\n> @c`]]) {
    const one = dialog({ text, forwarded: { user: "cy", text: "a\nb" } }, () => copy);
    assert.deepEqual([await one.press(), one.texts()], ["sent", [copy]]);
  }
});

test("a message that still grows is not forwarded", async () => {
  const one = dialog({ stream: { state: "growing" } });
  assert.match(await one.press(), /still being written/);
  assert.equal(one.posts.size, 0);
});
