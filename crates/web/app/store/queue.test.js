import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway, settle } from "../../tools/gateway.js";
import { storage } from "../../tools/storage.js";
import { ask } from "../api/client.js";
import { endPauses } from "../api/retry.js";
import { notice } from "./notice.js";

const STORED = { status: 200, body: {} };
let visits = 0;

const kept = () => Object.keys(storage).filter((name) => name.startsWith("lockstep:action:"));

/** A page that has just loaded. The requests of earlier pages get no response any more. */
async function visit() {
  const gateway = new Gateway("general");
  const { defineAction, Guesses } = await import(`./queue.js?${++visits}`);
  const guesses = new Guesses();
  const take = defineAction("vote", {
    subject: ({ id }) => id,
    send: (fields, key) => ask("PUT", "/v1/test", { key, body: fields }),
    show: ({ id, options }, ended) => guesses.show(id, options, ended),
    settle() {},
    failure: ({ id }, reason) => `${id}: ${reason}`,
  });
  await settle();

  const vote = (id, ...options) => take({ id, options }) && settle();
  const answerAll = async () => {
    const sent = [];
    for (let next; (next = gateway.requests[0]); await next.answer(STORED)) sent.push(next.body.id + next.body.options);
    return sent;
  };
  return { requests: gateway.requests, guesses, vote, answerAll };
}

async function fail(request, response) {
  await (response ? request.answer(response) : request.lose());
  endPauses();
  await settle();
}

test("actions survive a reload with their order and their keys, and the last one of a subject wins", async () => {
  const first = await visit();
  for (const [id, option] of [["c", 0], ["a", 0], ["b", 0], ["a", 1]]) await first.vote(id, option);

  const { requests, guesses, answerAll } = await visit();
  assert.equal(requests[0].key, first.requests[0].key);
  assert.deepEqual(guesses.get("a"), [1]);
  assert.deepEqual(await answerAll(), ["c0", "b0", "a1"]);
  assert.deepEqual([guesses.get("a"), kept()], [undefined, []]);
});

test("only an aborted request gets a new key, and only a final refusal ends the action", async () => {
  const { requests, guesses, vote } = await visit();
  await vote("a", 0);
  const { key } = requests[0];
  for (const status of [0, 429, 503]) {
    await fail(requests[0], status && { status, body: {} });
    assert.equal(requests[0].key, key);
  }
  await fail(requests[0], { status: 503, body: { code: "aborted" } });
  assert.notEqual(requests[0].key, key);

  await requests[0].answer({ status: 409, body: { code: "poll_closed", detail: "the poll is closed" } });
  assert.deepEqual([notice.value.text, guesses.get("a"), kept()], ["a: The poll is closed", undefined, []]);
});

test("the lists of release 5 are sent, except what is too old or belongs to another account", async () => {
  const at = Date.now();
  storage["lockstep:votes:ada"] = JSON.stringify([{ id: "old", options: [0], at: 1 }, { id: "a", options: [2], at }]);
  storage["lockstep:votes:bob"] = JSON.stringify([{ id: "b", options: [0], at }]);
  storage["lockstep:action:bob:vote:c"] = JSON.stringify({ kind: "vote", fields: { id: "c" }, key: "k", at });

  assert.deepEqual(await (await visit()).answerAll(), ["a2"]);
  assert.equal(notice.value.text, "old: It has waited too long.");
  assert.deepEqual([storage["lockstep:votes:ada"], kept()], [undefined, ["lockstep:action:bob:vote:c"]]);
  delete storage["lockstep:action:bob:vote:c"];
});

test("a tab does not repeat an action that another tab has replaced", async () => {
  const first = await visit();
  await first.vote("a", 0);
  const second = await visit();
  await second.vote("a", 1);
  assert.deepEqual(await second.answerAll(), ["a0", "a1"]);

  await fail(first.requests[0]);
  assert.deepEqual([second.requests, first.guesses.get("a")], [[], undefined]);
});

test("the page asks before it closes only if the browser does not keep the action", async () => {
  const mayClose = () => dispatchEvent(new Event("beforeunload", { cancelable: true }));
  const { vote, answerAll } = await visit();
  for (const isKept of [true, false]) {
    if (!isKept) storage.setItem = () => assert.fail("full");
    await vote("a", 0);
    delete storage.setItem;
    assert.equal(mayClose(), isKept);

    assert.deepEqual(await answerAll(), ["a0"]);
    assert.equal(mayClose(), true);
  }
});
