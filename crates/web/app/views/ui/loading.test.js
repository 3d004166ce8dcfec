import assert from "node:assert/strict";
import { test } from "node:test";
import { newRoot } from "../../../tools/document.js";
import { settle } from "../../../tools/gateway.js";
import { h, render } from "../../lib/dom.js";
import { isCut } from "../../lib/network.js";
import { signal } from "../../lib/signal.js";
import { connection } from "../../store/connection.js";
import { Loading, useLoad } from "./loading.js";

/** A view whose first read is under way. */
async function mount() {
  const view = { root: newRoot(), key: signal("a"), reads: [] };
  const read = () => new Promise((resolve, reject) => view.reads.push({ resolve, reject }));
  const View = () => {
    view.loaded = useLoad(view.key.value, read);
    return view.loaded.value ?? h(Loading, { of: view.loaded });
  };
  view.answer = async (result) => {
    await settle();
    view.reads.shift()[result instanceof Error ? "reject" : "resolve"](result);
    await settle();
  };

  render(h(View), view.root);
  await settle();
  return view;
}

test("a reload keeps the old value, and resolves when a later read is drawn", async () => {
  const { root, loaded, answer } = await mount();
  const seen = [loaded.reload(), loaded.reload()].map((done) => done.then(() => root.text));
  await answer("old");
  assert.equal(root.text, "old");

  await answer("new");
  assert.deepEqual(await Promise.all(seen), ["new", "new"]);
});

test("a failed reload keeps the value, and does not reject", async () => {
  const view = await mount();
  await view.answer("old");
  await Promise.all([view.loaded.reload(), view.answer(new Error("No."))]);
  assert.deepEqual([view.loaded.value, view.loaded.error], ["old", "No."]);
});

test("the answer for an earlier key is not shown", async () => {
  const { root, key, answer } = await mount();
  key.value = "b";
  await answer("of a");
  assert.equal(root.text, "");

  await answer("of b");
  assert.equal(root.text, "of b");
});

test("a failed read says so, and is repeated when the connection returns", async () => {
  const { root, answer } = await mount();
  await answer(new Error("No."));
  assert.equal(root.text, "No.Try again");

  isCut.value = true;
  await settle();
  assert.match(root.text, /needs a connection/);

  isCut.value = false;
  connection.value = { state: "live" };
  await answer("there");
  assert.equal(root.text, "there");
});
