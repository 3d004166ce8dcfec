import assert from "node:assert/strict";
import test from "node:test";
import { settle } from "../../../tools/gateway.js";
import { CANCELLED, Saver, thenReload } from "./saving.js";

/** A control whose saves end when the test says so. */
function control(more = {}, answers = []) {
  const saves = [];
  const toasts = [];
  const save = (next) =>
    new Promise((resolve) => {
      const end = (response) => {
        if (response === undefined) rule.value = next;
        resolve(response);
        return settle();
      };
      saves.push({ next, end });
    });
  const rule = { label: "Name", value: "old", save, ...more };
  const saver = new Saver(rule, { confirmed: () => answers.shift(), toast: (text) => toasts.push(text) });
  return { saver, saves, toasts, seen: () => [saver.shown, saver.state] };
}

const REFUSED = { status: 400, body: { detail: "Too long." } };
const mayClose = () => dispatchEvent(new Event("beforeunload", { cancelable: true }));

test("saves run in turn, and only the last answer says Saved", async () => {
  const { saver, saves, seen } = control();
  saver.choose("a");
  saver.choose("b");
  await settle();
  assert.equal(saves.length, 1);
  await saves[0].end();
  assert.deepEqual([...seen(), mayClose()], ["b", "saving", false]);
  await saves[1].end();
  assert.deepEqual([...seen(), mayClose()], ["b", "saved", true]);
});

test("a choice reverts without an answer, after a refusal, and when its dialog is left", async () => {
  for (const [response, state] of [[null, "failed"], [REFUSED, "failed"], [CANCELLED, "idle"]]) {
    const { saver, saves, seen } = control();
    saver.choose("a");
    await settle();
    await saves[0].end(response);
    assert.deepEqual(seen(), ["old", state]);
  }
});

test("a dangerous change needs a yes", async () => {
  const { saver, saves, seen } = control({ ask: () => ({}) }, [false, true]);
  await saver.choose("a");
  assert.deepEqual([...seen(), saves.length], ["old", "idle", 0]);
  saver.choose("a");
  await settle();
  await saves[0].end();
  assert.deepEqual(seen(), ["a", "saved"]);
});

test("a refused text stays, and Enter tries it again", async () => {
  const { saver, saves, seen } = control();
  saver.type("a");
  saver.commit();
  await settle();
  await saves[0].end(REFUSED);
  await saver.commit();
  assert.deepEqual([...seen(), saver.error], ["a", "failed", "Too long."]);
  saver.commit({ retries: true });
  await settle();
  await saves[1].end();
  assert.deepEqual(seen(), ["a", "saved"]);
});

test("the old text is saved again if another is on its way", async () => {
  const { saver, saves, seen } = control();
  for (const text of ["old", "a", "old"]) {
    saver.type(text);
    saver.commit();
  }
  await settle();
  await saves[0].end();
  await saves[1].end();
  assert.deepEqual([saves.map(({ next }) => next), seen()], [["a", "old"], ["old", "saved"]]);
});

test("leaving saves the typed text, and a toast tells the result", async () => {
  for (const [response, told] of [[undefined, "Saved: Name"], [REFUSED, "Not saved: Name. Too long."]]) {
    const { saver, saves, toasts } = control();
    saver.type("a");
    assert.equal(mayClose(), false);
    saver.leave();
    await settle();
    await saves[0].end(response);
    assert.deepEqual([toasts, mayClose()], [[told], true]);
  }
});

test("an incomplete text is not sent, and is not dropped silently", async () => {
  const { saver, saves, toasts } = control();
  saver.type("", "Fill it in.");
  await saver.commit();
  await saver.leave();
  assert.deepEqual([saves, toasts], [[], ["Not saved: Name. Fill it in."]]);
});

test("a failure does not wait for the connection", async () => {
  await assert.rejects(thenReload(Promise.reject(new Error("lost")), () => new Promise(() => {})), /lost/);
});
