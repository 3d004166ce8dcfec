// Plays a view change from its record, about 100 times slower than it was. Nothing is shown that the record does not contain.

import { h, sentence, showWhole } from "./dom.js";
import * as draw from "./drawing.js";

const SLOWER = 100;
const STEP_MIN_MS = 1_000;
const STEP_MAX_MS = 2_000;
const STEPS = ["noticed", "promised", "accepted", "serving"];

const isNode = (voter) => /^\d+$/.test(voter);
const named = (voter) => (isNode(voter) ? `node ${voter}` : voter);
const list = (names) => new Intl.ListFormat("en").format(names.map(named));

const SIGNS = {
  reset: (lost) => `the connection to ${lost} broke`,
  silent: (lost) => `${lost} was silent`,
  stepped_down: (lost) => `${lost} had stepped down`,
  restarted: (lost) => `${lost} had restarted`,
};

function noticed({ cause }) {
  if (!cause.seen_by.length) return `${sentence(cause.text)}.`;
  const gone = cause.reasons.find((reason) => reason.kind === "primary_lost")?.who;
  const lost = gone ? named(gone) : "the primary";
  const signs = new Map();
  for (const { voter, sign } of cause.seen_by) signs.set(sign, [...(signs.get(sign) ?? []), voter]);
  const parts = [...signs].map(([sign, voters]) => `${list(voters)} noticed that ${SIGNS[sign]?.(lost) ?? `of ${lost}: ${sign}`}`);
  return `${sentence(parts.join("; "))}.`;
}

// The caption of each step.
function sentences(change) {
  const { decision, phases, stall_ms: stall, primary } = change;
  const votes = (voters) => `${list(voters)}: ${voters.length} of ${decision.votes} votes, enough`;
  const ms = (name) => (phases?.[name] === null || phases?.[name] === undefined ? "" : ` (${phases[name]} ms)`);
  return {
    noticed: noticed(change),
    promised: decision ? `For node ${change.cause.asked_by} as candidate${ms("promise_ms")}: ${votes(decision.promised)}` : "Not recorded",
    accepted: decision ? `The new view${ms("accept_ms")}: ${votes(decision.accepted)}` : "Not recorded",
    serving: `Node ${primary} became the primary. ${stall === null ? "" : `Writes stood still for ${stall} ms.`}`,
  };
}

function duration(change, step) {
  const name = { noticed: "suspect_ms", promised: "promise_ms", accepted: "accept_ms", serving: "serve_ms" }[step];
  return Math.min(STEP_MAX_MS, Math.max(STEP_MIN_MS, (change.phases?.[name] ?? 0) * SLOWER));
}

export class Replay {
  // `before` is the record of the view before this one, if it is known.
  constructor(change, before, cluster) {
    this.change = change;
    const told = sentences(change);
    this.lines = STEPS.map((step) => h("li", { "data-name": step }, h("strong", null, `${step[0].toUpperCase()}${step.slice(1)}. `), told[step]));
    this.drawing = this.paint(before, cluster);
    this.element = h(
      "section",
      { class: "replay", "data-testid": "replay", "data-view": change.view, "data-step": STEPS[0], "aria-label": `View ${change.view}` },
      h("p", { class: "muted" }, `Replay of ${showWhole(new Date(change.at))}`),
      h("h3", null, sentence(change.text)),
      this.drawing,
      h("ol", null, this.lines),
    );
    this.play();
  }

  paint(before, cluster) {
    const { change } = this;
    const lost = change.cause.reasons.filter((reason) => reason.who).map((reason) => reason.who);
    const all = [...change.replicas, ...(before?.replicas ?? []), ...lost.filter(isNode).map(Number)];
    const ids = [...new Set(all)].sort((a, b) => a - b);
    const names = [...new Set([...change.witnesses, ...(before?.witnesses ?? []), ...(cluster?.gateways ?? []).map(({ name }) => name)])].sort();
    this.at = draw.layout(names, ids);
    const old = before?.primary ?? change.cause.reasons.find((reason) => reason.kind === "primary_lost")?.who;
    this.nodes = new Map();
    for (const id of ids) {
      const state = String(id) === String(old) ? "primary" : "replica";
      this.nodes.set(String(id), draw.node(id, this.at.nodes.get(String(id)), state, null));
    }
    this.lost = ids.filter((id) => lost.includes(String(id)) && !change.replicas.includes(id));
    for (const name of names) this.nodes.set(name, draw.gateway(name, this.at.gateways.get(name), { state: "voting" }));
    return draw.canvas(this.at.height, change.text, [...this.nodes.values()], draw.GATEWAYS_LEFT);
  }

  point(voter) {
    return this.at.nodes.get(String(voter)) ?? this.at.gateways.get(String(voter));
  }

  // The label beside a node.
  setState(id, state, word) {
    const node = this.nodes.get(String(id));
    if (!node) return;
    node.classList.remove("primary", "replica", "offline");
    node.classList.add(state);
    node.querySelector(".state").textContent = word;
  }

  mark(voters, name) {
    for (const voter of voters) this.nodes.get(String(voter))?.classList.add(name);
  }

  async play() {
    const { change } = this;
    const candidate = this.point(change.cause.asked_by);
    for (const step of STEPS) {
      this.element.dataset.step = step;
      this.lines.forEach((line) => line.classList.toggle("now", line.dataset.name === step));
      const ms = duration(change, step);
      if (step === "noticed") {
        this.lost.forEach((id) => this.setState(id, "offline", "lost"));
        this.mark(change.cause.seen_by.map(({ voter }) => voter), "saw");
      }
      const voters = { promised: change.decision?.promised, accepted: change.decision?.accepted }[step] ?? [];
      for (const voter of voters) {
        const from = this.point(voter);
        if (from && candidate && from !== candidate) draw.travel(this.drawing, [from, candidate], ms * 0.8);
      }
      this.mark(voters, step);
      if (step === "serving") {
        change.replicas.forEach((id) => this.setState(id, "replica", "replica"));
        this.setState(change.primary, "primary", "new primary");
      }
      if (!draw.isStill()) await new Promise((wake) => setTimeout(wake, ms));
      if (!this.element.isConnected) return;
    }
    this.lines.forEach((line) => line.classList.remove("now"));
  }
}
