import assert from "node:assert/strict";
import { test } from "node:test";
import { eventOf, fileCopies, summary } from "./words.js";

const machines = (...states) =>
  states.map((state, place) => ({ name: "ABC"[place], host: place, nodes: [place + 1], state }));

test("one machine without a backup is well, and a missing copy is named", () => {
  const told = (states, ...problems) => Object.values(summary({ machines: machines(...states), problems })).join(" ");
  assert.match(told(["healthy"], { kind: "no_backup" }), /^ok All is well. Lockstep runs on one machine/);
  assert.match(told(["healthy"], { kind: "backup" }), /^warn One problem needs/);
  assert.match(told(["healthy"], { kind: "disk", id: "disk no_texts" }), /^bad /);
  assert.equal(
    told(["healthy", "healthy", "set_aside"], { kind: "slow", machine: 2 }),
    "warn C is slow, and was set aside. Your team can work as usual. Until C is back, new messages are stored on 2 machines instead of 3.",
  );
});

test("a restart is no failover, and a witness is no event", () => {
  const change = (kind, who) => ({ primary: 1, replicas: [1], cause: { reasons: [{ kind, who }] } });
  assert.equal(eventOf(change("primary_lost", "1"), machines("healthy")), "The server restarted.");
  assert.match(
    eventOf(change("primary_lost", "2"), machines("healthy", "down")),
    /^B stopped answering, and A took over/,
  );
  assert.equal(eventOf(change("set_offline", "gateway-1"), machines("healthy")), "");
});

test("only machines that are known to have all files count as copies", () => {
  const told = (...counts) => {
    const all = machines(...counts).map((machine) => ({ ...machine, lacking_files: machine.state }));
    return Object.values(fileCopies(all) ?? {}).join(". ");
  };
  assert.equal(told(0), "");
  assert.match(told(0, 0, 0), /^Every file has 3 copies/);
  assert.equal(told(0, 14, null), "Every file has at least one copy. B lacks 14 files. Nothing is known of C.");
  assert.match(told(1, 1), /^No machine has all files/);
});
