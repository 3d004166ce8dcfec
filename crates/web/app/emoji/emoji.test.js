import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { COMMON } from "./emoji.js";
import { findEmoji } from "./search.js";
import { allSections, foundSections, markedIn, moved } from "./sections.js";
import { pictureIn, tableOf } from "./table.js";

const table = tableOf(JSON.parse(readFileSync(new URL("./table.json", import.meta.url), "utf8")));
const found = (text, favourites) => findEmoji(table, text, favourites).map(({ name }) => name);

test("names and skin tones give Slack's pictures", () => {
  const pictures = {
    "simple_smile": "🙂",
    "star-struck": "🤩",
    "+1::skin-tone-3": "👍🏼",
    "thumbsup::skin-tone-6": "👍🏿",
    "man-shrugging::skin-tone-4": "🤷🏽‍♂️",
    "handshake::skin-tone-3-2": "🫱🏼‍🫲🏻",
    "tada::skin-tone-3": "🎉",
    "wave::skin-tone-9": "👋",
    "constructor": undefined,
  };
  for (const [name, picture] of Object.entries(pictures)) assert.equal(pictureIn(table, name), picture, name);
  for (const [name, picture] of COMMON) assert.equal(pictureIn(table, name), picture, name);
});

test("an exact name comes first, even before a favourite", () => {
  for (const name of ["heart", "+1", "-1", "x", "star", "100"]) assert.equal(found(name, ["heart_eyes"])[0], name);
  assert.equal(found("hea", ["heart_eyes"])[0], "heart_eyes");
});

test("later words and descriptions are found", () => {
  assert.ok(found("check").includes("white_check_mark"));
  assert.deepEqual([found("party popper"), found(":Tada:"), found("🎉")], [["tada"], ["tada"], ["tada"]]);
});

test("the picker has every emoji but the bare tones, and takes an unknown name only for a reaction", () => {
  const habits = { often: [], tone: 3 };
  assert.equal(allSections(table, habits).flatMap(({ cells }) => cells).length, table.all.length - 5);
  assert.equal(foundSections(table, habits, "thumbsup", false)[0].cells[0].name, "+1::skin-tone-3");
  assert.equal(foundSections(table, habits, "ship it now", true)[0].cells[0].name, "ship_it_now");
  assert.deepEqual(foundSections(table, habits, "ship it now", false), []);
});

test("Enter takes the first emoji, but words that name none only after they were chosen", () => {
  const marked = (text, chosen) => markedIn(foundSections(table, { often: [], tone: 1 }, text, true), chosen);
  assert.deepEqual(marked("tad", null), [0, 0]);
  assert.equal(marked("e thing", null), undefined);
  assert.deepEqual(marked("partyparrot", [0, 0]), [0, 0]);
});

test("the picker finds the team's emoji, and an alias gives its emoji", () => {
  const own = [{ name: "partyparrot", picture: "/a" }, { name: "pp", alias_of: "partyparrot" }];
  const custom = new Map([...own, { name: "yay", alias_of: "tada" }].map((one) => [one.name, one]));
  const habits = { often: ["partyparrot", "removed"], tone: 1, custom };
  const names = ({ cells }) => cells.map(({ name }) => name);
  assert.deepEqual(allSections(table, habits).slice(0, 2).map(names), [["partyparrot"], ["partyparrot"]]);
  const first = (text) => names(foundSections(table, habits, text, true)[0])[0];
  assert.deepEqual(["partypa", "pp", "yay", "parrot"].map(first), ["partyparrot", "partyparrot", "tada", "parrot"]);
  assert.deepEqual(markedIn(foundSections(table, habits, "pp", true), null), [0, 0]);
});

test("the picker lists only a part of many emoji, and finds all", () => {
  const custom = new Map(Array.from({ length: 5_000 }, (_, at) => [`e${at}`, { name: `e${at}`, picture: "/a" }]));
  const habits = { often: [], tone: 1, custom };
  assert.equal(allSections(table, habits)[1].cells.length, 400);
  assert.equal(foundSections(table, habits, "e999", false)[0].cells[0].name, "e999");
});

test("the arrow keys cross sections and stop at the ends", () => {
  const sections = [10, 3].map((length) => ({ cells: Array(length) }));
  const ways = [[[0, 5], 8, [0, 9]], [[0, 9], 8, [1, 1]], [[1, 2], -8, [0, 9]], [[0, 9], 1, [1, 0]], [[0, 0], -1, [
    0,
    0,
  ]]];
  for (const [spot, step, next] of ways) assert.deepEqual(moved(sections, spot, step), next);
});
