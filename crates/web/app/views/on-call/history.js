// Lists of alerts, and the table of resolved ones.

import { get, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useRef } from "../../lib/hooks.js";
import { locale, plural, t } from "../../lib/language.js";
import { daysAgo, showSince, showWhole } from "../../lib/time.js";
import { alertChanges } from "../../store/alerts.js";
import { teamTitle } from "../../store/on-call.js";
import { alertPath } from "../alerts/card.js";
import { stateSign } from "../alerts/parts.js";
import { ageOf } from "../alerts/words.js";
import { firstName } from "../call/words.js";
import { showDayAhead } from "../times/when.js";
import { Avatar } from "../ui/avatar.js";
import { More, usePages } from "../ui/pages.js";
import { Empty } from "../ui/screen.js";
/** @import { Alert, OpenAlerts } from "../../api/types.js" */

/** A list that follows the changes. @param {"open" | "resolved"} state @param {string} team or "" for all */
export function useAlerts(state, team, limit = 50) {
  const list = usePages(team, async (before, signal) => {
    const path = state === "open"
      ? withQuery("/v1/open-alerts", { team, limit, after: before })
      : withQuery("/v1/alerts", { state, team, limit, before });
    /** @type {OpenAlerts} */
    const { alerts, next, open, firing, revision } = await get(path, { signal });
    return { items: alerts, next, total: open, firing, revision };
  });

  // A reload aborts the running read. In a storm, no read over a slow link would ever end.
  const changes = alertChanges.value;
  const seen = useRef(changes);
  useEffect(() => {
    if (list.isLoading || seen.current === changes) return;
    seen.current = changes;
    list.reload();
  }, [changes, list.isLoading]);
  return /** @type {typeof list & Partial<Pick<OpenAlerts, "firing" | "revision">>} */ (list);
}

/** @param {Alert} alert */
export const rowProps = ({ id, state }) => (
  { key: id, class: "alert-row", "data-testid": "alert-row", "data-id": id, "data-state": state }
);

/** Who has acknowledged an alert. @param {Alert} alert */
export function ownerOf({ acknowledged, source }) {
  if (!acknowledged) return t("Nobody");
  const { user } = acknowledged;
  return user ? [h(Avatar, { handle: user, size: "xs" }), h("bdi", { class: "cut" }, firstName(user))] : source;
}

/** "9:11 AM", "Yesterday", "Sunday" or "March 3". @param {string} at */
function showEnd(at) {
  if (daysAgo(at) < 2) return showSince(at);
  return daysAgo(at) < 7 ? new Date(at).toLocaleDateString(locale, { weekday: "long" }) : showDayAhead(at);
}

/** @param {Alert} alert */
function pastRow(alert) {
  const at = alert.resolved?.at ?? alert.fired_at;
  const link = h(
    "a",
    { class: "row", href: alertPath(alert), title: alert.title },
    h("span", { class: "alert-state" }, stateSign(alert)),
    h("bdi", { class: "cut" }, alert.title),
  );
  const cells = [
    link,
    teamTitle(alert.team),
    h("span", { class: "alert-said" }, ownerOf(alert)),
    alert.count === 1 ? t("Once") : plural(alert.count, "{count} time", "{count} times"),
    ageOf(alert),
    h("time", { datetime: at, title: showWhole(at) }, showEnd(at)),
  ];
  return h("tr", rowProps(alert), cells.map((cell) => h("td", null, cell)));
}

/** @param {Alert[]} alerts */
export function pastTable(alerts) {
  const titles = [t("Alert"), t("Team"), t("Acknowledged"), t("Fired"), t("Lasted"), t("Resolved")];
  return alerts.length > 0 && h(
    "div",
    { class: "alert-past" },
    h(
      "table",
      { "aria-label": t("Resolved") },
      h("thead", null, h("tr", null, titles.map((title) => h("th", { scope: "col" }, title)))),
      h("tbody", null, alerts.map(pastRow)),
    ),
  );
}

/** @param {{ team: string }} props */
export function History({ team }) {
  const list = useAlerts("resolved", team);
  if (list.isEmpty) return h(Empty, { icon: "siren", title: t("No alert is resolved yet") });
  return [pastTable(list.items), h(More, { list })];
}
