// The list of the on-call teams.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { labelOf } from "../../store/channels.js";
import { onCallTeams, teamPath } from "../../store/on-call.js";
import { hasOnCall, isAdmin } from "../../store/session.js";
import { gapWords } from "../alerts/words.js";
import { Empty } from "../ui/screen.js";
import { personValue } from "./choose.js";
import { openNewTeam } from "./new-team.js";
import { button, loadingNote, said } from "./parts.js";
/** @import { OnCallTeam } from "../../api/types.js" */

/** @param {OnCallTeam} team */
const row = ({ team, title, handle, channel, on_call, gaps }) =>
  h(
    "li",
    { key: team, "data-testid": "team-row" },
    h(
      "div",
      { class: "grow" },
      h(
        "a",
        { class: "covers", href: teamPath(team) },
        h("b", null, h("bdi", null, title)),
      ),
      h("span", { class: "meta cut" }, `@${handle} · ${labelOf(channel)}`),
      gaps.length > 0 && said("mute", gapWords(gaps[0]), "warn"),
    ),
    on_call &&
      h("span", { class: "row cut" }, h("span", { class: "meta wide-only" }, t("On call now")), personValue(on_call)),
    icon("forward", "s"),
  );

export function Teams() {
  const teams = hasOnCall() ? onCallTeams.value : [];
  if (!teams) return loadingNote();

  const text = t("An alert rings whoever is on call, and then others, until somebody acknowledges it.");
  const add = isAdmin() && button([icon("plus"), t("New on-call team")], openNewTeam, { class: "button primary" });
  if (!teams.length) return h(Empty, { icon: "siren", title: t("No on-call teams yet"), text }, add);

  return [
    h("div", { class: "on-call-lead" }, h("p", { class: "muted grow" }, text), add),
    h("ul", { class: "rows box" }, teams.map(row)),
  ];
}
