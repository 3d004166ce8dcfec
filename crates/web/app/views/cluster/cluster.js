// The technical details of the cluster: is the data safe, and what has just happened? It shows only recorded or measured facts.

import { sentence } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useMemo, useRef } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { showSince } from "../../lib/time.js";
import { isAdmin, session } from "../../store/session.js";
import { Loading } from "../ui/loading.js";
import { Screen } from "../ui/screen.js";
import { Drawing, travel, YOU } from "./drawing.js";
import { health } from "./health.js";
import { History } from "./history.js";
import { isFailover } from "./record.js";
import { Replay } from "./replay.js";
import { liveScene } from "./scenes.js";
import { Watch } from "./watch.js";
import { durations, showMs, TestWrites, WriteBars } from "./writes.js";
/** @import { Cluster, ViewChange } from "../../api/types.js" */

const HOP_MS = 150;

/** `testid` names the note. @param {{ level: string, headline: string, note: string, testid?: string }} props */
export const HealthBanner = ({ level, headline, note, testid }) =>
  h(
    "div",
    { class: "row health", "data-level": level, role: "status" },
    h("span", { class: "tile" }, icon(level === "ok" ? "check" : "warning")),
    h("div", null, h("h2", null, headline), h("p", { class: "muted", "data-testid": testid }, note)),
  );

/** @param {{ cluster: Cluster | null, error: string }} props */
function Summary({ cluster, error }) {
  if (!cluster && !error) return h(Loading, {});
  const { level, headline } = cluster && !error
    ? health(cluster)
    : { level: "bad", headline: t("The state is not known.") };
  const outlook = error ||
    (cluster?.outlook ? `${sentence(cluster.outlook.text)}.` : t("No data node responds to this gateway."));
  return h(HealthBanner, { level, headline, note: outlook, testid: "outlook" });
}

/** @param {{ cluster: Cluster, changes: ViewChange[], writes: TestWrites }} props */
function Figures({ cluster, changes, writes }) {
  /** @type {(title: string, value: string | undefined, note: string) => ReturnType<typeof h>} */
  const figure = (title, value, note) =>
    h("div", null, h("dt", { class: "meta" }, title), h("dd", null, value, note && h("span", { class: "meta" }, note)));
  const times = durations(writes.all.value);
  const failovers = changes.filter(isFailover);
  const median = times.at(times.length >> 1);
  const backup = cluster.last_backup_at;
  return h(
    "dl",
    { class: "figures" },
    figure(
      t("Time of a test write"),
      median === undefined ? "–" : showMs(median),
      times.length ? t("median") : t("none sent|test writes"),
    ),
    figure(t("Last backup"), backup ? showSince(backup) : "–", backup ? "" : t("none known|backup")),
    figure(
      t("Recorded failovers"),
      changes.length ? `${failovers.length}` : "–",
      failovers.length ? t("last: {when}", { when: showSince(failovers[0].at) }) : "",
    ),
  );
}

/** Shows the way of a write: to the primary, to the replicas and back, and then the response. @param {Element | null} markers @param {Cluster | null} cluster */
async function showWrite(markers, cluster) {
  if (!cluster?.nodes.some(({ state }) => state === "primary")) return;
  const scene = liveScene(cluster);
  const hop = (/** @type {(string | undefined)[]} */ ...ends) => travel(markers, scene, ends, HOP_MS);
  const { own, middle, nodes } = scene;
  await hop(YOU, own);
  await hop(own, middle);
  const replicas = nodes.filter(({ state }) => state === "replica");
  await Promise.all(replicas.map(({ voter }) => hop(middle, voter).then(() => hop(voter, middle))));
  await hop(middle, own);
  await hop(own, YOU);
}

/** The view change that is replayed, or else the last failover. @param {{ watch: Watch }} props */
function Chosen({ watch }) {
  const changes = watch.changes.value;
  const { view, run } = watch.played.value;
  const change = run ? changes.find((change) => change.view === view) : changes.find(isFailover);
  if (!change) return null;
  const before = changes.find((other) => other.view === change.view - 1);
  return h(Replay, { change, before, run, onPlay: () => watch.play(change.view) });
}

/** @param {{ Frame?: typeof Screen }} props */
export function Details({ Frame = Screen }) {
  const { watch, writes } = useMemo(() => ({ watch: new Watch(), writes: new TestWrites() }), []);
  const markers = useRef(/** @type {Element | null} */ (null));
  useEffect(() => {
    const open = new AbortController();
    watch.run(open.signal);
    return () => {
      open.abort();
      writes.close();
    };
  }, []);
  const cluster = watch.cluster.value;
  const error = watch.error.value;
  const changes = watch.changes.value;
  const { number = 0, primary = "" } = cluster?.view ?? {};
  const hooks = { "data-testid": "view", "data-number": number, "data-primary": primary };
  const isRunning = writes.isRunning.value;
  const toggle = () => isRunning ? writes.stop() : writes.start(() => showWrite(markers.current, watch.cluster.peek()));
  const onPlay = (/** @type {number} */ view) => {
    watch.play(view);
    requestAnimationFrame(() => document.querySelector(".failover")?.scrollIntoView({ block: "nearest" }));
  };
  return h(
    Frame,
    {
      name: "cluster",
      title: isAdmin() ? t("Technical details") : t("Cluster"),
      wide: true,
      tabs: h(
        "p",
        { class: "view-number cut", ...hooks },
        number > 0 &&
          (error ? t("Last seen · view {view}", { view: number }) : t("Live · view {view}", { view: number })),
      ),
      tools: (isAdmin() || session.value?.cluster === "open") && h(
        "button",
        {
          type: "button",
          class: "button s",
          title: t("Posts to {channel} once a second, for a minute", { channel: "#cluster-test" }),
          onClick: toggle,
        },
        icon("pulse"),
        isRunning ? t("Stop") : t("Send test writes"),
      ),
    },
    h(Summary, { cluster, error }),
    cluster && h(
      "section",
      { class: "box map" },
      h("div", { class: "dotted" }, h(Drawing, { scene: liveScene(cluster), markers, hasBrowser: true })),
      h(Figures, { cluster, changes, writes }),
    ),
    h(WriteBars, { writes }),
    h(Chosen, { watch }),
    h(History, { changes, onPlay }),
  );
}
