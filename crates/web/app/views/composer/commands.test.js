import assert from "node:assert/strict";
import { test } from "node:test";
import { Gateway } from "../../../tools/gateway.js";
import { link } from "../../api/client.js";
import { apps } from "../../store/apps.js";
import { connection } from "../../store/connection.js";
import { draft, setDraft } from "../../store/drafts.js";
import { session } from "../../store/session.js";
import { openTimeline, timelineOf } from "../../store/timelines.js";
import { addActions } from "./actions.js";
import { commandFailure, CommandLine, isCommand, runCommand } from "./commands.js";

const place = { channel: "general" };
const gateway = new Gateway("general");
const done = [];
let offers = [];

link.carrier = (method, path, options) => {
  if (path === "/v1/commands") return Promise.resolve({ status: 200, body: { apps: offers } });
  if (method === "GET") return Promise.resolve(gateway.serve(method, new URL(path, "http://gateway"), options));
  done.push(path);
  return Promise.resolve({ status: 200, body: {} });
};
session.value = { ...session.value, account: true };
addActions([{ command: "/try", usage: "[text]", run: (_, words) => words !== "no" && done.push(words) }]);

/** The outcome, the draft afterwards, and what was done. */
async function run(text) {
  setDraft(place, { text });
  const outcome = await runCommand(place);
  await new Promise((wake) => setTimeout(wake));
  return [outcome, draft(place).text, ...done.splice(0)];
}

test("a command's text leaves the box only if its action has taken it", async () => {
  assert.deepEqual(await run("/Try  this "), ["ran", "", "this"]);
  assert.deepEqual(await run("/try no"), ["kept", "/try no"]);
  assert.deepEqual(await run("/pin the plan"), ["kept", "/pin the plan"]);
  assert.match(commandFailure(place), /takes no text/);
});

test("an app's command wins, also before the list of apps has loaded", async () => {
  apps.value = null;
  offers = [{ name: "app", commands: [{ command: "/try" }], shortcuts: [] }];
  assert.deepEqual(await run("/try this"), ["ran", "", "/v1/interactions"]);
});

test("a typed reaction goes to the last message, and only in an open list", async () => {
  assert.deepEqual(["+:tada: ", "+:tada: yes", ":tada:"].map(isCommand), [true, false, false]);
  assert.ok(isCommand("+:नमस्ते:"));
  const [, last] = [{}, {}, { deleted_at: "today" }].map((more) =>
    gateway.post("bob", { text: "", reactions: [], ...more })
  );
  const { loaded, close } = openTimeline(timelineOf("general"));
  await loaded;
  assert.deepEqual(await run("+:tada:"), ["ran", "", `/v1/messages/${last.id}/reactions?name=tada`]);

  close();
  assert.deepEqual(await run("+:tada:"), ["kept", "+:tada:"]);
});

test("a command that runs without a connection says that it waits", async () => {
  const { promise, resolve } = Promise.withResolvers();
  addActions([{ command: "/slow", run: () => promise }]);
  const running = run("/slow");
  const waits = (state) => {
    connection.value = { ...connection.peek(), state };
    return JSON.stringify(CommandLine({ place })).includes("Waiting for the connection");
  };
  const seen = ["live", "offline"].map(waits);

  resolve();
  await running;
  assert.deepEqual([...seen, waits("offline")], [false, true, false]);
});
