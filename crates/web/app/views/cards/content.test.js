import assert from "node:assert/strict";
import { test } from "node:test";
import { errors, newRoot } from "../../../tools/document.js";
import { Gateway } from "../../../tools/gateway.js";
import { h, render } from "../../lib/dom.js";
import { groups } from "../../store/groups.js";
import { learnPosted } from "../../store/messages.js";
import { learnPerson } from "../../store/people.js";

Object.assign(globalThis, { location: new URL("https://chat.example/"), history: { replaceState() {} } });
const { NO_COMMENT } = await import("../text/stock.js");
const { WrittenBy } = await import("../text/text.js");
const { AllCards } = await import("./cards.js");
const { Cards, gistLine } = await import("./content.js");
const { allEmbeds, copyCard } = await import("./embeds.js");

const hasPill = (node) => node.attributes.get("class") === "mention you" || node.childNodes.some(hasPill);

const VIEWS = {
  "card that loads": (message) => h(Cards, { message }),
  card: ({ user, text }) =>
    h(WrittenBy, { author: user }, h(AllCards, { message: { text, extras: { attachments: [{ title: text }] } } })),
  forward: (message) => copyCard(message, 0, null),
  quote: gistLine,
  "quoted forward": (forwarded) => gistLine({ user: "bob", text: NO_COMMENT, forwarded }),
};

for (const [name, view] of Object.entries(VIEWS)) {
  test(`a guest mentions no group in a ${name}`, () => {
    new Gateway("general");
    groups.value = [{ key: "backend", handle: "backend", joined: true }];
    learnPerson({ handle: "nora", reach: "guest" });
    for (const user of ["bob", "nora"]) {
      const root = newRoot();
      render(view({ user, text: "@backend look", posted_at: "2030-01-02T03:04:05Z" }), root);
      assert.deepEqual([errors, hasPill(root)], [[], user === "bob"]);
      render(null, root);
    }
  });
}

test("the forward of a poll leads to the poll", () => {
  for (const poll of [{ options: [] }, undefined]) {
    const source = new Gateway("general").post("bob", { text: "Lunch?", poll });
    const root = newRoot();
    learnPosted(source);
    render(h("div", null, allEmbeds({ text: NO_COMMENT, forwarded: { ...source, poll: undefined } })), root);
    assert.equal(root.text.includes("Open the poll"), Boolean(poll));
  }
});
