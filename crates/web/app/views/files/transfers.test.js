import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway } from "../../../tools/gateway.js";
import { storage } from "../../../tools/storage.js";
import { link } from "../../api/client.js";
import { endPauses, newKey } from "../../api/retry.js";
import { draft, setDraft } from "../../store/drafts.js";
import { names, read, write } from "../../store/keep.js";
import {
  changeEntryFile,
  discard,
  isHeldUp,
  isSafe,
  outbox,
  resumeOutbox,
  send,
  tryAgain,
} from "../../store/outbox.js";
import { held } from "./kept-bytes.js";
import { takeBytes } from "./transfers.js";

const PLACE = { channel: "general" };
const DAY_MS = 24 * 3_600_000;

/** The open uploads. */
const uploads = [];
const turn = () => new Promise((done) => setTimeout(done));

globalThis.XMLHttpRequest = class {
  upload = {};
  headers = {};
  open() {}
  setRequestHeader = (name, value) => this.headers[name] = value;
  send = () => uploads.push(this);
  abort = () => uploads.includes(this) && void this.answer(0, {});
  store = (id) => this.answer(201, { file: { id, name: "plan.pdf", type: "" } });

  answer(status, body) {
    uploads.splice(uploads.indexOf(this), 1);
    Object.assign(this, { status, responseText: JSON.stringify(body) }).onloadend();
    return turn();
  }
};

/** A gateway that responds at once. Returns the texts and files of its messages. */
function connect(refuse = () => null) {
  const gateway = new Gateway("general");
  link.carrier = (method, path, options) =>
    Promise.resolve(refuse(options.body) ?? gateway.serve(method, new URL(path, "http://gateway"), options));
  return () => gateway.messages.map(({ text, files = [] }) => [text, ...files].join(" "));
}

const recordOf = (fields) => ({ key: newKey(), name: "plan.pdf", size: 1, at: Date.now(), ...fields });

function newFile(fields) {
  const file = recordOf(fields);
  takeBytes(file.key, { ...file, type: "", slice: () => ({ arrayBuffer: () => Promise.resolve() }) });
  return file;
}

const states = () => outbox.peek().map(({ state }) => state);
const keyOf = ({ headers }) => headers["Idempotency-Key"];
const asksBeforeLeaving = () => !dispatchEvent(new Event("beforeunload", { cancelable: true }));

async function retry() {
  await turn();
  endPauses();
  await turn();
}

function writeInOtherTab(entries) {
  write("outbox", entries);
  dispatchEvent(Object.assign(new Event("storage"), { key: "lockstep:outbox" }));
  return retry();
}

test("an upload goes on in the outbox, and holds up only its conversation", async () => {
  const stored = connect();
  setDraft(PLACE, { files: [newFile(), newFile()] });
  await turn();
  const [first] = uploads;
  send({ ...PLACE, text: "look", attached: draft(PLACE).files });
  setDraft(PLACE, { files: [] });
  send({ ...PLACE, text: "next" });
  send({ channel: "random", text: "elsewhere" });
  await turn();
  assert.deepEqual([stored(), uploads, outbox.peek().map(isHeldUp)], [["elsewhere"], [first], [false, true]]);

  await first.store("1");
  await uploads[0].store("2");
  assert.deepEqual(stored(), ["elsewhere", "look 1 2", "next"]);
  assert.deepEqual([held.size, names().filter((name) => /^(bytes|upload):/.test(name))], [0, []]);
});

test("the upload of a draft holds up no message", async () => {
  const stored = connect();
  setDraft(PLACE, { files: [newFile(), newFile()] });
  await turn();
  send({ ...PLACE, text: "listen", attached: [newFile()] });
  await turn();
  assert.equal(uploads.length, 2);

  await uploads[1].store("1");
  assert.deepEqual(stored(), ["listen 1"]);
  setDraft(PLACE, { files: [] });
  await turn();
  assert.deepEqual(uploads, []);
});

test("a refused file fails its message, which holds up nothing and can be tried again", async () => {
  const stored = connect();
  const file = newFile();
  send({ ...PLACE, text: "look", attached: [file] });
  send({ ...PLACE, text: "next" });
  await turn();
  await uploads[0].answer(409, { code: "files_full", detail: "the storage is full" });
  assert.deepEqual([stored(), outbox.peek()[0].reason], [["next"], "plan.pdf: The storage is full"]);

  tryAgain(outbox.peek()[0]);
  await turn();
  assert.equal(keyOf(uploads[0]), file.key, "the same in every tab, and after a reload");
  await uploads[0].store("1");
  assert.deepEqual(stored(), ["next", "look 1"]);
});

test("a message that is cancelled, also in another tab, ends its upload and frees the next", async () => {
  const discardInOtherTab = () => {
    write("discarded", [outbox.peek()[0].id]);
    return writeInOtherTab(read("outbox", []).slice(1));
  };
  for (const cancel of [() => discard(outbox.peek()[0]), discardInOtherTab]) {
    const stored = connect();
    send({ ...PLACE, text: "wrong", attached: [newFile()] });
    send({ ...PLACE, text: "next" });
    await turn();
    await cancel();
    await retry();
    assert.deepEqual([stored(), uploads, held.size], [["next"], [], 0]);
  }
});

test("a tab without the bytes fails a message only when no other tab uploads them", async () => {
  connect();
  const file = recordOf();
  write(`upload:${file.key}`, { at: Date.now() - 20_000, share: 0.5 });
  await writeInOtherTab([{ ...PLACE, id: "a", key: "a", user: "ada", state: "uploading", attached: [file] }]);
  assert.deepEqual([states(), asksBeforeLeaving()], [["uploading"], false]);

  write(`upload:${file.key}`, undefined);
  await retry();
  assert.match(outbox.peek()[0].reason, /interrupted/);
  discard(outbox.peek()[0]);
});

test("a message that has waited for a day uploads its expired file again, and goes out", async () => {
  const stored = connect((body) => body?.files[0] === "1" ? { status: 404, body: { code: "file_not_found" } } : null);
  const at = Date.now() - DAY_MS;
  const file = newFile({ id: "1", at });
  const entry = { ...PLACE, id: "b", key: newKey(), user: "ada", text: "look", state: "waiting", at, triedAt: null };
  write("outbox", [{ ...entry, files: ["1"], attached: [file] }]);
  resumeOutbox();
  await turn();
  assert.notEqual(keyOf(uploads[0]), file.key);
  await uploads[0].store("2");
  assert.deepEqual(stored(), ["look 2"]);
});

test("the tab is guarded while it alone has a file or a message", async () => {
  const stored = connect();
  const file = newFile();
  send({ ...PLACE, text: "look", attached: [file] });
  await turn();
  assert.deepEqual([outbox.peek().map(isSafe), asksBeforeLeaving()], [[false], true]);
  changeEntryFile(file.key, { isKept: true });
  await turn();
  assert.deepEqual([outbox.peek().map(isSafe), asksBeforeLeaving()], [[true], false]);

  storage.setItem = () => assert.fail("The storage is full.");
  send({ ...PLACE, text: "next" });
  delete storage.setItem;
  await writeInOtherTab(read("outbox", []));
  assert.deepEqual([outbox.peek().map(isSafe), asksBeforeLeaving()], [[true, false], true]);

  await uploads[0].store("1");
  assert.deepEqual([stored(), asksBeforeLeaving()], [["look 1", "next"], false]);
});

test("a page of an older release finds no entry that it would post without its files or fields", async () => {
  const stored = connect();
  send({ ...PLACE, text: "look", attached: [newFile()] });
  send({ ...PLACE, text: "lunch?", fields: { poll: {} } });
  send({ ...PLACE, text: "next", attached: [] });
  assert.deepEqual(read("outbox", []).filter(({ user }) => user === "ada").map(({ text }) => text), ["next"]);

  resumeOutbox();
  await turn();
  await uploads[0].store("1");
  assert.deepEqual(stored(), ["look 1", "lunch?", "next"]);
});

/** An IndexedDB that answers each request with `result`. */
function databaseWith(result) {
  const soon = (target, listener) => {
    queueMicrotask(() => target[listener]());
    return target;
  };
  const ask = () => ({ result });
  const transaction = () => soon({ objectStore: () => ({ get: ask, delete: ask }) }, "oncomplete");
  return { open: () => soon({ result: { transaction, close() {} } }, "onsuccess") };
}

test("the kept copy goes out if the original is deleted while its message waits", async () => {
  const stored = connect();
  const file = newFile();
  send({ ...PLACE, text: "look", attached: [file] });
  await turn();

  const original = held.get(file.key);
  globalThis.indexedDB = databaseWith({ ...original });
  original.slice = () => ({ arrayBuffer: () => Promise.reject(new Error("not found")) });
  await uploads[0].answer(0, {});
  await retry();
  assert.deepEqual(states(), ["uploading"]);

  await uploads[0].store("1");
  delete globalThis.indexedDB;
  assert.deepEqual(stored(), ["look 1"]);
});
