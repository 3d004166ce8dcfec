// The first tab of Alerts: the open alerts and the last resolved ones, beside the people on call.

import { withQuery } from "../../api/client.js";
import { isPhone } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, rich, showNumber, t } from "../../lib/language.js";
import { showSince } from "../../lib/time.js";
import { answerAll } from "../../store/alerts.js";
import { alertPath, useSight } from "../alerts/card.js";
import { ActButton, b, MainButton, stateSign } from "../alerts/parts.js";
import { ageOf, factsOf, nextWords, ringingWords, silenceWords, stateName } from "../alerts/words.js";
import { confirmed } from "../ui/dialog.js";
import { More } from "../ui/pages.js";
import { ownerOf, pastTable, rowProps, useAlerts } from "./history.js";
import { OnCallNow, OwnShifts, PresentShifts } from "./on-duty.js";
/** @import { Alert } from "../../api/types.js" */

const RECENT_MAX = 12;

/** On a phone, the ring above the screen gives way to this row. @param {{ alert: Alert }} props */
function OpenRow({ alert }) {
  const sight = useSight(alert);
  const { acknowledged } = alert;
  const id = `alert-${alert.id}`;
  const state = acknowledged ? b([stateName(alert)]) : rich("<b>Firing</b> for {time}", { b, time: ageOf(alert) });
  return h(
    "li",
    rowProps(alert),
    h("span", { class: "alert-state" }, stateSign(alert)),
    h(
      "div",
      null,
      h("a", { id, class: "alert-title covers", href: alertPath(alert) }, h("bdi", null, alert.title)),
      h("p", { class: "meta" }, state, " · ", factsOf(alert)),
    ),
    h(
      "div",
      { class: "alert-who", ref: isPhone() ? sight : undefined },
      h("p", { class: "alert-said" }, acknowledged ? ownerOf(alert) : [icon("ring"), ringingWords(alert)]),
      h(
        "p",
        { class: "meta" },
        acknowledged
          ? silenceWords(alert) || t("Since {time}", { time: showSince(acknowledged.at) })
          : nextWords(alert),
      ),
    ),
    h(MainButton, { alert, about: id }),
  );
}

/** They name the list's revision, so a later alert rings on. @param {ReturnType<typeof useAlerts>} list @param {string} team */
function allButtons({ total = 0, firing = 0, revision }, team) {
  const send = (/** @type {"acknowledge" | "resolve"} */ verb) =>
    answerAll(withQuery(`/v1/open-alerts/${verb}`, { revision, team, page: "true" }));
  const resolve = async () => {
    const title = plural(total, "Resolve {count} alert?", "Resolve {count} alerts?");
    const text = t("Nobody is paged for them any more, until their sources fire again.");
    if (await confirmed({ title, text, action: t("Resolve all") })) await send("resolve");
  };
  return revision && total > 1 && h(
    "div",
    { class: "row end" },
    h(ActButton, { key: "resolve", class: "button s", run: resolve }, t("Resolve all")),
    firing > 1 &&
      h(
        ActButton,
        { key: "acknowledge", class: "button s primary", run: () => send("acknowledge") },
        t("Acknowledge all {count}", { count: firing }),
      ),
  );
}

/** @param {{ team: string }} props */
function Open({ team }) {
  const list = useAlerts("open", team);
  return h(
    "section",
    { class: "alert-open", tabindex: -1 },
    h(
      "div",
      { class: "row alert-all" },
      h("h2", null, t("Open|alerts"), " ", list.total ? h("span", { class: "meta" }, showNumber(list.total)) : null),
      list.isCurrent && allButtons(list, team),
    ),
    list.isEmpty && h("p", { class: "box alert-said alert-calm" }, icon("ok"), t("No alert is open.")),
    list.items.length > 0 && h("ul", { class: "box" }, list.items.map((alert) => h(OpenRow, { key: alert.id, alert }))),
    h(More, { list }),
  );
}

/** @param {{ team: string }} props */
function Recent({ team }) {
  const { items } = useAlerts("resolved", team, RECENT_MAX);
  const all = h("a", { class: "link end", href: withQuery("/alerts/history", { team }) }, t("Show history"));
  return items.length > 0 && h(
    "section",
    { class: "alert-recent" },
    h("div", { class: "row" }, h("h2", null, t("Resolved")), all),
    pastTable(items),
  );
}

/** @param {{ team: string }} props the key of a team, or "" for all */
export const Now = ({ team }) =>
  h(
    "div",
    { class: "alert-overview" },
    h("div", null, h(PresentShifts), h(Open, { team }), h(Recent, { team })),
    h("div", null, h(OwnShifts), h(OnCallNow, { team })),
  );
