import assert from "node:assert/strict";
import { test } from "node:test";
import { isIncomplete, lazy, loadNow, loadSheet } from "./lazy.js";
import { isCut } from "./network.js";
import { holdReload, reloadOnce } from "./reload.js";

const FAILURE = new TypeError("Failed to fetch dynamically imported module: x.js");
const links = [];
let isUp = true;
let dialog = null;

console.error = () => {};
AbortSignal.timeout = () => {};
globalThis.fetch = () => isUp ? Promise.resolve({ status: 200 }) : Promise.reject(new TypeError());
globalThis.document = {
  createElement: () => ({ remove() {} }),
  head: { append: (link) => links.push(link) },
  querySelector: () => dialog,
};

const settle = () => new Promise((resolve) => setTimeout(resolve));

function comeBack() {
  isUp = true;
  isCut.value = false;
  dispatchEvent(new Event("online"));
  return settle();
}

test("an offline page imports only through a worker, or after the gateway's return", async () => {
  isUp = false;
  isCut.value = true;
  let imports = 0;
  const load = () => Promise.resolve(++imports);
  const waiting = lazy(load);
  waiting();
  assert.deepEqual([await loadNow(load), imports], [undefined, 0]);

  navigator.serviceWorker = { controller: {} };
  lazy(load)();
  delete navigator.serviceWorker;
  assert.equal(imports, 1);

  await comeBack();
  assert.equal(waiting(), 2);
});

test("a failed import is repeated, and counts only if the gateway answers", async () => {
  isUp = false;
  const forgotten = lazy(() => isUp ? Promise.resolve("code") : Promise.reject(FAILURE));
  const remembered = lazy(() => Promise.reject(FAILURE));
  forgotten();
  remembered();
  await settle();
  assert.ok(!isIncomplete.value);

  await comeBack();
  assert.deepEqual([forgotten(), remembered.hasFailed.value, isIncomplete.value], ["code", true, true]);
});

test("a failed sheet is added again", async () => {
  isUp = false;
  const loading = loadSheet("a.css");
  links[0].onerror();
  await loading;
  await settle();
  await comeBack();
  assert.equal(links.length, 2);
});

test("the page reloads once, and not during a hold or a dialog", () => {
  let reloads = 0;
  Object.defineProperty(globalThis, "location", { value: { reload: () => reloads += 1 } });
  const [first, second] = [holdReload(), holdReload()];
  first();
  first();
  reloadOnce();
  second();
  dialog = {};
  reloadOnce();
  assert.equal(reloads, 0);

  dialog = null;
  reloadOnce();
  reloadOnce();
  assert.equal(reloads, 1);
});
