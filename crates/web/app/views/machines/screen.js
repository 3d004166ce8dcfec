// The screen "Cluster": for admins the machines and their problems, and for all others the technical details.

import { askOverHttp } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { showClock, showDay, sleep } from "../../lib/time.js";
import { loadCluster } from "../../store/connection.js";
import { isAdmin } from "../../store/session.js";
import { Details, HealthBanner } from "../cluster/cluster.js";
import { Loading } from "../ui/loading.js";
import { Screen } from "../ui/screen.js";
import { Advice } from "./advice.js";
import { take } from "./attention.js";
import { Cards } from "./cards.js";
import { Risks } from "./risks.js";
import { Services } from "./services.js";
import { eventOf, summary } from "./words.js";
/** @import { MachineList, ViewChange } from "../../api/types.js" */
/** @import { Route } from "../../store/router.js" */

/** @typedef {{ list: MachineList, changes: ViewChange[] }} Seen */

const POLL_MS = 2_000;
/** A failover takes less. Without a quorum, only the technical details can be shown. */
const PATIENCE_MS = 5_000;
const EVENTS_MAX = 6;

/** @param {AbortSignal} signal @returns {Promise<Seen | null>} */
async function look(signal) {
  const ask = (/** @type {string} */ path) =>
    askOverHttp("GET", path, { signal: AbortSignal.any([signal, AbortSignal.timeout(PATIENCE_MS)]) }).catch(() => null);
  const [machines, changes] = await Promise.all([ask("/v1/machines"), ask("/v1/cluster/changes?limit=30")]);
  if (machines?.status !== 200) return null;
  take(machines.body.problems);
  return { list: machines.body, changes: changes?.body.changes ?? [] };
}

/** @param {Seen} props */
function Events({ list, changes }) {
  const events = changes.map((change) => ({ ...change, text: eventOf(change, list.machines) })).filter(({ text }) =>
    text
  );
  const rows = events.slice(0, EVENTS_MAX).map(({ view, at, text }) =>
    h("li", { key: view }, h("time", { class: "meta", datetime: at }, `${showDay(at)}, ${showClock(at)}`), text)
  );
  return rows.length > 0 && h("section", { class: "events" }, h("h3", null, t("Recent events")), h("ul", null, rows));
}

/** @param {Seen} props */
function Overview({ list, changes }) {
  const problems = list.problems.filter(({ kind }) => kind !== "no_backup");
  return [
    h(HealthBanner, summary(list)),
    h(Cards, { machines: list.machines }),
    problems.map((problem) => h(Advice, { key: problem.id, problem, list, changes })),
    h(Services, { list }),
    h(Risks, { key: "risks" }),
    h(Events, { list, changes }),
  ];
}

function Machines() {
  const [seen, setSeen] = useState(/** @type {Seen | null | undefined} */ (undefined));
  useEffect(() => {
    const open = new AbortController();
    (async () => {
      for (; !open.signal.aborted; await sleep(POLL_MS)) {
        if (document.visibilityState === "visible") setSeen(await look(open.signal));
      }
    })();
    return () => open.abort();
  }, []);
  // The sidebar asks less often, and must not contradict this screen.
  useEffect(() => void loadCluster(), [seen && summary(seen.list).headline]);
  if (seen === null) return h(Details, null);
  return h(
    Screen,
    {
      name: "machines",
      title: t("Cluster"),
      wide: true,
      tabs: seen &&
        h(
          "p",
          { class: "view-number machine-count cut" },
          plural(seen.list.machines.length, "{count} machine · Live", "{count} machines · Live"),
        ),
      tools: h("a", { class: "tool worded", href: "/cluster?details" }, t("Technical details"), icon("forward")),
    },
    seen ? h(Overview, seen) : h(Loading, {}),
  );
}

/** @param {{ route: Route }} props */
export const ClusterScreen = ({ route }) => h(isAdmin() && !route.query.has("details") ? Machines : Details, null);
