// The cluster page: is the data safe, and what has just happened?

import { arrange, h, sentence, showWhole } from "./dom.js";
import * as draw from "./drawing.js";
import { newKey } from "./keep.js";
import { Replay } from "./replay.js";

const LOOK_MS = 500;
const WRITES_MAX = 60;
const CHANGES = 100;
const BAR_MS_MAX = 1_000;

const isFailure = ({ cause }) => cause.reasons.some(({ kind }) => ["primary_lost", "set_offline"].includes(kind));

class ClusterPage {
  constructor(app) {
    this.app = app;
    this.outlook = h("p", { class: "outlook", "data-testid": "outlook" }, "Asking the gateway …");
    this.view = h("p", { class: "muted", "data-testid": "view" });
    this.drawing = h("div");
    this.replay = h("div");
    this.history = h("ol", { class: "changes" });
    this.writes = h("div", { class: "writes", "aria-label": "Durations of test writes" });
    this.send = h("button", { type: "button", onclick: () => this.toggleWrites() }, "Send test writes");
    this.main = h(
      "main",
      { class: "screen cluster", "data-testid": "cluster" },
      h("header", { class: "title" }, app.backButton(), h("h1", null, "Cluster")),
      this.outlook,
      this.view,
      this.drawing,
      h("div", { class: "row" }, this.send, h("span", { class: "muted" }, "Posts to #cluster-test once a second, and draws the duration of each write as a bar.")),
      this.writes,
      this.replay,
      h("h2", null, "What happened"),
      this.history,
    );
    this.look();
  }

  close() {
    this.isClosed = true;
    clearInterval(this.writing);
  }

  async look() {
    while (!this.isClosed) {
      if (document.visibilityState === "visible") {
        const answer = await this.app.server.ask("GET", "/v1/cluster").catch(() => null);
        if (this.isClosed) return;
        if (answer?.status === 200) await this.show(answer.body);
        else this.outlook.textContent = "This gateway does not answer.";
      }
      await new Promise((wake) => setTimeout(wake, LOOK_MS));
    }
  }

  async show(cluster) {
    this.cluster = cluster;
    this.app.hearCluster(cluster);
    const { outlook, view } = cluster;
    const text = outlook?.text ?? "No data node answers.";
    this.outlook.textContent = text[0].toUpperCase() + text.slice(1);
    this.outlook.classList.toggle("bad", !outlook?.can_serve);
    const number = view?.number ?? 0;
    Object.assign(this.view.dataset, { number, primary: view?.primary ?? "" });
    const count = (number, name) => `${number} ${name}${number === 1 ? "" : "s"}`;
    const seats = view && `voters: ${count(view.replicas.length, "data node")}, ${view.witnesses.length} in gateways`;
    this.view.textContent = view ? `View ${number}: node ${view.primary} is the primary; ${seats}.` : "";
    this.paint(cluster);
    if (number !== this.number) {
      const isFirst = this.number === undefined;
      this.number = number;
      await this.loadChanges(isFirst);
    } else if (this.changes?.[0]?.phases === null) await this.loadChanges(true);
  }

  // Names and positions rarely change. Only the other parts are redrawn.
  paint({ nodes, witnesses, gateways, view }) {
    const names = [...new Set([...gateways.map(({ name }) => name), ...witnesses.map(({ name }) => name).filter(Boolean)])].sort();
    const known = nodes.filter(({ id }) => id !== null).sort((a, b) => a.id - b.id);
    this.at = draw.layout(names, known.map(({ id }) => id));
    const version = JSON.stringify([names, known.map(({ id, state, lag }) => [id, state, lag]), witnesses]);
    if (version === this.painted) return;
    this.painted = version;
    const primary = known.find(({ state }) => state === "primary");
    const to = primary && this.at.nodes.get(String(primary.id));
    const own = this.ownGateway(gateways) ?? names[0];
    const from = this.at.gateways.get(own);
    const others = known.filter(({ state }) => state === "replica" || state === "syncing");
    const parts = [
      from && draw.line(draw.beside(this.at.browser, draw.BROWSER_EDGE), draw.beside(from, -draw.GATEWAY_EDGE)),
      from && to && draw.line(draw.beside(from, draw.GATEWAY_EDGE), to),
      to && others.map(({ id }) => draw.line(to, this.at.nodes.get(String(id)), "way copies")),
      draw.browser(this.at.browser),
      names.map((name) => {
        const witness = witnesses.find((known) => known.name === name);
        return draw.gateway(name, this.at.gateways.get(name), witness, { "data-testid": "witness" });
      }),
      known.map(({ id, state, lag }) => draw.node(id, this.at.nodes.get(String(id)), state, lag, { "data-testid": "node" })),
    ];
    const title = `${known.length} data nodes. ${view ? `The primary is node ${view.primary}.` : "There is no view."}`;
    this.picture = draw.canvas(this.at.height, title, parts);
    this.way = from && to ? [this.at.browser, from, to] : null;
    this.copies = others.map(({ id }) => this.at.nodes.get(String(id)));
    this.drawing.replaceChildren(this.picture);
  }

  ownGateway(gateways) {
    return gateways.find(({ url }) => new URL(url).port === location.port)?.name;
  }

  async loadChanges(isQuiet) {
    const answer = await this.app.server.ask("GET", `/v1/cluster/changes?limit=${CHANGES}`).catch(() => null);
    if (answer?.status !== 200 || this.isClosed) return;
    this.changes = answer.body.changes;
    const longest = Math.max(100, ...this.changes.map(({ stall_ms: ms }) => ms ?? 0));
    const row = (change, i) => {
      const bar = h("span", { class: "pause" });
      bar.style.width = `${(100 * (change.stall_ms ?? 0)) / longest}px`;
      const pause = change.stall_ms === null ? "How long writes stood still is not known" : `Writes stood still for ${change.stall_ms} ms`;
      const play = () => {
        this.play(change, this.changes[i + 1]);
        this.replay.scrollIntoView({ block: "nearest" });
      };
      return h("li", { "data-testid": "change", "data-view": change.view }, [
        h("time", { datetime: change.at }, showWhole(new Date(change.at))),
        h("span", { class: isFailure(change) ? "what bad" : "what" }, sentence(change.cause.text)),
        h("span", { class: "muted" }, bar, ` ${pause}. View ${change.view}, primary node ${change.primary}.`),
        h("button", { type: "button", onclick: play, "aria-label": `Replay view ${change.view}` }, "Replay"),
      ]);
    };
    arrange(this.history, this.changes.map(row));
    if (!isQuiet && this.changes.length > 1) this.play(this.changes[0], this.changes[1]);
  }

  play(change, before) {
    this.replay.replaceChildren(new Replay(change, before, this.cluster).element);
  }

  toggleWrites() {
    if (this.writing) {
      clearInterval(this.writing);
      this.writing = null;
      this.send.textContent = "Send test writes";
      return;
    }
    this.send.textContent = "Stop";
    let left = WRITES_MAX;
    this.writing = setInterval(() => {
      left -= 1;
      this.write();
      if (left === 0) this.toggleWrites();
    }, 1_000);
    this.write();
  }

  async write() {
    const [key, begun] = [newKey(), performance.now()];
    const bar = h("span", { class: "write under-way", "data-testid": "write" });
    this.writes.append(bar);
    const [way, copies] = [this.way, this.copies];
    if (way) {
      draw.travel(this.picture, way, 450, "write").then(() => {
        for (const copy of copies) draw.travel(this.picture, [way.at(-1), copy, way.at(-1)], 400);
        setTimeout(() => draw.travel(this.picture, [...way].reverse(), 400, "write"), 400);
      });
    }
    const body = { text: `Test write at ${new Date().toISOString()}` };
    for (;;) {
      const answer = await this.app.server.ask("POST", "/v1/channels/cluster-test/messages", { key, body }).catch(() => null);
      const ms = Math.round(performance.now() - begun);
      bar.style.height = `${4 + (60 * Math.min(ms, BAR_MS_MAX)) / BAR_MS_MAX}px`;
      bar.title = `${ms} ms`;
      if (answer?.status < 300) {
        Object.assign(bar.dataset, { ms, copies: answer.copies });
        bar.classList.remove("under-way");
        return;
      }
      if (this.isClosed) return;
      await new Promise((wake) => setTimeout(wake, 250));
    }
  }
}

export const showCluster = (app) => new ClusterPage(app);
