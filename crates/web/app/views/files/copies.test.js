import assert from "node:assert/strict";
import { test } from "node:test";
import { link } from "../../api/client.js";
import { copyFiles } from "./copies.js";

const FILES = [{ id: "1", name: "a.png" }, { id: "2", name: "b.png" }];

const copied = (id) => Response.json({ file: { id } }, { status: 201 });
const newWatch = (signal = new AbortController().signal) => ({ copies: new Map(), signal, onFile() {} });

/** Gives these responses over HTTP, where null is a lost one. Returns the keys of the requests. */
function answerWith(...answers) {
  const keys = [];
  link.carrier = () => assert.fail("a socket takes no copy");
  globalThis.fetch = (_, { headers }) => {
    keys.push(headers["Idempotency-Key"]);
    return answers.shift() ?? Promise.reject(new TypeError());
  };
  return keys;
}

test("a further try copies only the missing file, and changes its key only after an abort", async () => {
  const aborted = Response.json({ code: "aborted", detail: "try again" }, { status: 409 });
  const keys = answerWith(copied("11"), null, aborted, copied("12"));
  const watch = newWatch();

  await assert.rejects(copyFiles(FILES, "general", watch), /b\.png.*not responding/);
  await assert.rejects(copyFiles(FILES, "general", watch), /b\.png.*Try again/);
  assert.deepEqual(await copyFiles(FILES, "general", watch), ["11", "12"]);
  assert.deepEqual(keys.map((key) => keys.indexOf(key)), [0, 1, 1, 3]);
});

test("another conversation gets its own copies", async () => {
  answerWith(...["11", "12", "21", "22"].map(copied));
  const watch = newWatch();

  await copyFiles(FILES, "general", watch);
  assert.deepEqual(await copyFiles(FILES, "launch", watch), ["21", "22"]);
});

test("a cancelled forward gets no files to post", async () => {
  const keys = answerWith(copied("11"), copied("12"));
  const control = new AbortController();

  const copying = copyFiles(FILES, "general", newWatch(control.signal));
  control.abort();
  await assert.rejects(copying, { name: "AbortError" });
  assert.equal(keys.length, 1);
});
