import assert from "node:assert/strict";
import { test } from "node:test";
import { errors, newRoot } from "../../../tools/document.js";
import { settle } from "../../../tools/gateway.js";
import { link } from "../../api/client.js";
import { h, render } from "../../lib/dom.js";
import { ownRings, paced } from "../../store/alerts.js";
import { dutyAt, learnTeam, loadOnCall, onCallTeams, teamTitle } from "../../store/on-call.js";
import { learnPerson } from "../../store/people.js";
import { readPaging } from "./command.js";
import { isSilent, shownRing, toggleSilence } from "./ringing.js";

// The router reads these when it is loaded.
globalThis.location = new URL("https://chat.example/");
globalThis.history = { replaceState() {} };
const { Notices } = await import("../on-call/notices.js");
const { TestResult } = await import("../on-call/test-result.js");
const { AlertCard } = await import("./card.js");
const { PageLine } = await import("./page.js");
const { MainButton, RingButton } = await import("./parts.js");
const { addMoments, details } = await import("./timeline.js");
const { escalateWords, ringingWords } = await import("./words.js");

const timers = new Set();
globalThis.setTimeout = (run) => timers.add(run) && run;
globalThis.clearTimeout = (run) => timers.delete(run);
Date.now = () => 5 * 60_000;

const minute = (number) => new Date(number * 60_000).toISOString();
const shifts = ["bob", "bob", "eve"].map((user, at) => ({ user, from: minute(at * 10), until: minute(at * 10 + 10) }));
const policy = { steps: [{ target: "on_call" }, { target: "user", user: "tom" }, { target: "everybody" }] };
const PAY = {
  team: "pay",
  handle: "cash",
  title: "Pay",
  channel: "money",
  members: ["eve"],
  unreachable: [],
  shifts,
  policy,
};
const WEB = { ...PAY, team: "web", handle: "web", channel: "site" };
const ALERT = {
  id: "1",
  team: "pay",
  state: "firing",
  title: "Down",
  text: "",
  labels: [],
  links: [],
  ringing: ["bob"],
  opened_at: minute(3),
};

function passTime() {
  const due = [...timers];
  timers.clear();
  due.forEach((run) => run());
  return settle();
}

function textOf(component, props) {
  const root = newRoot();
  render(h(component, props), root);
  assert.deepEqual(errors, []);
  return root.text;
}

test("a duty lasts until somebody else takes over", () => {
  assert.deepEqual(dutyAt(PAY, 0), { user: "bob", relief: shifts[2] });
  assert.deepEqual(dutyAt(PAY, Date.parse(minute(20))), { user: "eve", relief: undefined });
});

test("Escalate names whom it rings", () => {
  onCallTeams.value = [PAY];
  const words = policy.steps.map((step) => escalateWords({ ...ALERT, next_step: step }));
  assert.deepEqual(words, ["bob", "tom", "everybody"].map((name) => `Escalate to ${name} now`));
  assert.equal(escalateWords(ALERT), "Escalate");
});

test("a card does not claim to ring people who have no device", () => {
  onCallTeams.value = [{ ...PAY, unreachable: ["bob"] }];
  const words = [["bob"], ["bob", "eve"]].map((ringing) => ringingWords({ ...ALERT, ringing }));
  assert.deepEqual(words, ["No device can ring bob", "Ringing bob and eve"]);
});

test("a late list of teams does not undo the user's change", async () => {
  const answers = [];
  link.carrier = () => new Promise((done) => answers.push((teams) => done({ status: 200, body: { teams } })));
  loadOnCall();
  learnTeam({ ...PAY, title: "New" });

  answers[0]([PAY]);
  await settle();
  assert.equal(teamTitle("pay"), "New");

  answers[1]([{ ...PAY, title: "Newer" }]);
  await settle();
  assert.equal(teamTitle("pay"), "Newer");
});

test("/page never guesses among teams, and loses no words", () => {
  onCallTeams.value = [PAY, WEB];
  assert.deepEqual(readPaging("/page @Cash: slow\nsince 9", "site"), { team: PAY, title: "slow", text: "since 9" });
  assert.equal(readPaging("/page slow", "site").team, WEB);
  assert.equal(readPaging("/page slow", "general").team, undefined);
  assert.equal(readPaging("/page @cahs slow", "site").team, undefined);
  assert.equal(readPaging(`/page ${"🔥".repeat(251)}`, "site").text, "🔥");
});

test("/page also names the people behind a step that will be skipped", () => {
  onCallTeams.value = [PAY];
  assert.equal(textOf(PageLine, { text: "/page" }), "This rings bob, who is on call in Pay");

  onCallTeams.value = [{ ...PAY, unreachable: ["bob"] }];
  assert.equal(textOf(PageLine, { text: "/page" }), "This rings bob and tom in Pay");
});

test("a card names who is on call at the next step, and folds when it is resolved", () => {
  onCallTeams.value = [PAY];
  const links = [{ title: "Local", url: "file:///notes" }, { title: "Graph", url: "https://graphs.example" }];
  const alert = { ...ALERT, links, next_step: { at: minute(25), target: "on_call" } };
  assert.match(textOf(AlertCard, { alert }), /^FiringDown2 minGraphRinging bob. eve is next, in 20 min./);

  const resolved = { ...alert, state: "resolved", resolved: { at: minute(4), user: "bob" } };
  assert.equal(textOf(AlertCard, { alert: resolved }), "ResolvedDownBy bob, after 1 min");
});

test("Resolve ignores a click that was meant for Acknowledge", async () => {
  const paths = [];
  link.carrier = (method, path) => new Promise(() => method === "POST" && paths.push(path));
  const root = newRoot();
  render(h(MainButton, { alert: ALERT }), root);
  render(h(MainButton, { alert: { ...ALERT, state: "acknowledged" } }), root);
  await settle();

  root.firstChild.dispatchEvent(new Event("click"));
  assert.deepEqual(paths, []);

  await passTime();
  root.firstChild.dispatchEvent(new Event("click"));
  assert.deepEqual(paths, ["/v1/alerts/1/resolve?page=true"]);
});

test("a ring that has just appeared, or has replaced another, ignores a tap", async () => {
  const root = newRoot();
  for (const ring of ["1", "2"]) {
    let taps = 0;
    render(h(RingButton, { ring, run: () => Promise.resolve(taps += 1) }), root);
    await settle();
    root.firstChild.dispatchEvent(new Event("click"));
    assert.equal(taps, 0);

    await passTime();
    root.firstChild.dispatchEvent(new Event("click"));
    assert.equal(taps, 1);
  }
});

test("the shown ring keeps its place, unless it is a test", () => {
  const rings = [];
  const shown = [{ id: "1", test: true }, { id: "2", alert: ALERT }, { id: "3", alert: ALERT }].map((ring) => {
    rings.unshift(ring);
    ownRings.value = { rings };
    return shownRing.value.id;
  });
  assert.deepEqual(shown, ["1", "2", "2"]);
});

test("a silenced alert sounds again at its next ring", () => {
  ownRings.value = { rings: [{ id: "1", turn: 1 }] };
  toggleSilence();
  assert.ok(isSilent());

  ownRings.value = { rings: [{ id: "1", turn: 3 }] };
  assert.ok(!isSilent());
});

test("moments stand between the shown replies", () => {
  details.value = { alert: ALERT, timeline: [1, 4, 3, 7].map((at) => ({ at: minute(at) })) };
  const order = (isWhole) => {
    const items = [2, 6].map((at) => ({ id: "reply", at: Date.parse(minute(at)) }));
    addMoments(items, "1", { reachesStart: isWhole, reachesEnd: isWhole });
    return items.map(({ id }) => id).join(" ");
  };
  assert.equal(order(true), "moment-0 reply moment-1 moment-2 reply moment-3");
  assert.equal(order(false), "reply moment-1 moment-2 reply");
});

test("a storm causes one read at once, and one after the pause", async () => {
  let reads = 0;
  const load = paced(() => reads += 1);
  for (let event = 0; event < 100; event += 1) load();
  await settle();
  assert.equal(reads, 1);

  await passTime();
  assert.equal(reads, 2);
});

test("a person who is being rung is not announced as the next one", () => {
  onCallTeams.value = [PAY];
  const alert = { ...ALERT, next_step: { at: minute(15), target: "on_call" } };
  assert.match(textOf(AlertCard, { alert }), /Ringing bob. Next step in 10 min/);
});

test("a team warns of people in its rotation whom a step for everybody misses", () => {
  const team = { ...PAY, gaps: [], rotation: { people: ["bob", "eve"] } };
  assert.match(textOf(Notices, { team }), /not in @cash: bob ·/);
  assert.equal(textOf(Notices, { team: { ...team, members: ["bob", "eve"] } }), "");
});

test("a card does not claim to ring a removed person", () => {
  learnPerson({ handle: "gus", disabled: true });
  assert.match(textOf(AlertCard, { alert: { ...ALERT, ringing: ["gus", "bob"] } }), /Ringing bob\./);
  assert.match(textOf(AlertCard, { alert: { ...ALERT, ringing: ["gus"] } }), /Nobody can be paged/);
});

test("a test that still rings does not count as unanswered", async () => {
  const rung = (user, at) => ({ user, has_device: true, ways: [], rang_at: minute(at) });
  const body = { at: minute(-60), people: [rung("bob", -60), rung("eve", 4)] };
  link.carrier = () => Promise.resolve({ status: 200, body });
  const root = newRoot();
  render(h(TestResult), root);
  await settle();
  await passTime();

  assert.match(root.text, /No answer1No device0/);
  render(null, root);
});
