// The cluster: the machines and their problems as a page of Admin, and the technical details as a screen for everybody.

import { askOverHttp } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { showClock, showDay, sleep } from "../../lib/time.js";
import { loadCluster } from "../../store/connection.js";
import { replace } from "../../store/router.js";
import { isAdmin } from "../../store/session.js";
import { Details, HealthBanner } from "../cluster/cluster.js";
import { Loading } from "../ui/loading.js";
import { inPane } from "../ui/on-demand.js";
import { Advice } from "./advice.js";
import { take } from "./attention.js";
import { Cards } from "./cards.js";
import { Risks } from "./risks.js";
import { Services } from "./services.js";
import { eventOf, summary } from "./words.js";
/** @import { MachineList, ViewChange } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */
/** @import { Route } from "../../store/router.js" */

/** @typedef {{ list: MachineList, changes: ViewChange[] }} Seen */

const POLL_MS = 2_000;
/** A failover takes less. Without a quorum, only the technical details can be shown. */
const TIMEOUT_MS = 5_000;
const EVENTS_MAX = 6;

/** @param {AbortSignal} signal @returns {Promise<Seen | null>} */
async function look(signal) {
  const options = { signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]) };
  const [machines, changes] = await Promise.all([
    askOverHttp("GET", "/v1/machines", options).catch(() => null),
    askOverHttp("GET", "/v1/cluster/changes?limit=30", options).catch(() => null),
  ]);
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

/** Takes the place of a screen's frame inside Admin. @param {{ name: string, tabs?: Child, tools?: Child, children?: Child }} props */
const InAdmin = ({ name, tabs, tools, children }) =>
  h(
    "div",
    { class: "machines-page", "data-testid": name },
    h("div", { class: "row" }, tabs, h("div", { class: "row end" }, tools)),
    children,
  );

export function Machines() {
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
  if (seen === null) return h(Details, { Frame: InAdmin });
  return h(
    InAdmin,
    {
      name: "machines",
      tabs: seen &&
        h(
          "p",
          { class: "view-number cut" },
          plural(seen.list.machines.length, "{count} machine · Live", "{count} machines · Live"),
        ),
      tools: h("a", { class: "tool worded", href: "/cluster?details" }, t("Technical details"), icon("forward")),
    },
    seen ? h(Overview, seen) : h(Loading, {}),
  );
}

/** @param {{ route: Route }} props */
export function ClusterScreen({ route }) {
  const isForAdmin = isAdmin() && !route.query.has("details");
  useEffect(() => void (isForAdmin && replace("/admin/cluster")), [isForAdmin]);
  return isForAdmin ? inPane(h(Loading, {})) : h(Details, {});
}
