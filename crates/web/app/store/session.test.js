import assert from "node:assert/strict";
import { test } from "node:test";
import { settle } from "../../tools/gateway.js";
import { storage } from "../../tools/storage.js";
import { holdPage } from "../lib/reload.js";
import { hasUnsavedEdit, keepEdit, unsavedEdit } from "./edits.js";
import { SNAPSHOT, write } from "./keep.js";
import { loadSession, session } from "./session.js";
import { signOut } from "./sign-out.js";

let reloads = 0;
Object.defineProperty(globalThis, "location", { value: { pathname: "/", assign() {}, reload: () => reloads += 1 } });

async function comeBack() {
  reloads = 0;
  dispatchEvent(Object.assign(new Event("pageshow"), { persisted: true }));
  await settle();
  return reloads;
}

test("an unsaved edit leaves the local storage with the session, and returns with its user", async () => {
  const own = session.peek();
  keepEdit("1", { text: "secret", known: null });
  session.value = { cluster: "closed" };
  await settle();
  assert.doesNotMatch(JSON.stringify(storage), /secret/);

  session.value = own;
  await settle();
  assert.equal(unsavedEdit("1").text, "secret");

  storage.removeItem("lockstep:edit:ada:1");
  assert.equal(hasUnsavedEdit("1"), false, "a tab without the text");
});

test("a sign-out without a connection leaves the devices alone", async () => {
  let calls = 0;
  globalThis.fetch = () => Promise.reject(new TypeError());
  await assert.rejects(signOut(() => calls += 1), /still signed in/);
  assert.equal(calls, 0);

  globalThis.fetch = (_, { method }) => Promise.resolve(Response.json({}, { status: method === "GET" ? 200 : 503 }));
  await assert.rejects(signOut(() => calls += 1), /still signed in/);
  assert.equal(calls, 1);
});

test("an answer without a primary changes no setting on the page", async () => {
  const own = session.peek();
  session.value = { ...own, admin: true, keywords: ["release"] };
  globalThis.fetch = () => Promise.resolve(Response.json(own));
  await loadSession();
  assert.deepEqual([session.peek().admin, session.peek().keywords], [true, ["release"]]);

  const headers = { "Lockstep-View": "1", "Lockstep-Index": "7" };
  globalThis.fetch = () => Promise.resolve(Response.json(own, { headers }));
  await loadSession();
  assert.deepEqual(session.peek(), own);
});

test("a tab that has not heard of the sign-out yet saves nothing, also after the next sign-in", () => {
  const own = storage.getItem("lockstep:signed-in");
  storage.removeItem("lockstep:signed-in");
  assert.equal(write(SNAPSHOT, "secret"), false);

  storage.setItem("lockstep:signed-in", '"bob"');
  assert.equal(write(SNAPSHOT, "secret"), false);
  assert.doesNotMatch(JSON.stringify(storage), /secret/);

  storage.setItem("lockstep:signed-in", own);
  assert.equal(write(SNAPSHOT, "own"), true);
});

// The tests from here on seal the storage.
test("Back does not show a page whose user has signed out", async () => {
  assert.equal(await comeBack(), 0);
  storage.removeItem("lockstep:signed-in");
  assert.equal(await comeBack(), 1);

  storage.setItem("lockstep:signed-in", "true");
  assert.equal(await comeBack(), 1);
  assert.ok(storage.getItem("lockstep:signed-in"), "the next user's values stay");
});

test("the browser does not offer to stay on a page that is signed out, here or in another tab", async () => {
  globalThis.fetch = () => Promise.resolve(Response.json({}));
  const inOtherTab = () => dispatchEvent(Object.assign(new Event("storage"), { key: "lockstep:signed-in" }));

  for (const end of [() => signOut(() => {}), inOtherTab]) {
    holdPage();
    await end();
    await settle();
    assert.ok(dispatchEvent(new Event("beforeunload", { cancelable: true })));
  }
});

test("a sign-out also erases the drafts that wait in a tab", async () => {
  globalThis.fetch = () => Promise.resolve(Response.json({}));
  sessionStorage.setItem("lockstep:draft:bob:general", '"secret"');
  await signOut(() => {});
  assert.equal(sessionStorage.length, 0);

  session.value = { cluster: "closed" };
  sessionStorage.setItem("lockstep:draft:ada:general", '"secret"');
  dispatchEvent(Object.assign(new Event("storage"), { key: "lockstep:signed-in" }));
  assert.equal(sessionStorage.length, 0, "a tab that shows the sign-in");
});
