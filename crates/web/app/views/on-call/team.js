// A whole on-call team on one screen. People who may not change it see the same sentences, without controls.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { rich, t } from "../../lib/language.js";
import { labelOf } from "../../store/channels.js";
import { findTeam, loadOnCall, onCallTeams } from "../../store/on-call.js";
import { go } from "../../store/router.js";
import { hasOnCall, isAdmin, loadTeam } from "../../store/session.js";
import { Empty, Screen } from "../ui/screen.js";
import { SaveState } from "../ui/setting.js";
import { attempt } from "../ui/toast.js";
import { channelChoice } from "./choose.js";
import { Escalation } from "./escalation.js";
import { Notices } from "./notices.js";
import { actionsButton, button, loadingNote, mayRemove, teamSection } from "./parts.js";
import { saveStates, saveTeam, teamApi } from "./saving.js";
import { Schedule } from "./schedule.js";
import { Sources } from "./sources.js";
import { openTest } from "./testing.js";
/** @import { OnCallTeam } from "../../api/types.js" */

/** @param {OnCallTeam} team */
async function remove(team) {
  if (!await mayRemove(team.title, t("Its schedule and its sources are deleted. The group and the channel stay."))) {
    return;
  }

  await request("DELETE", teamApi(team));
  await Promise.all([loadOnCall(), loadTeam()]);
  go(hasOnCall() ? "/alerts/teams" : "/admin/on-call");
}

/** @param {OnCallTeam} team */
function tools(team) {
  const label = t("Send a test alert");
  return [
    h(SaveState, { state: saveStates.get(team.team) }),
    button([icon("ring"), h("span", { class: "wide-only" }, label)], () => openTest(team), { "aria-label": label }),
    isAdmin() && actionsButton(team.title, [
      { label: t("Change its name or members"), icon: "people", href: "/admin/groups" },
      { label: t("Remove"), icon: "delete", danger: true, run: () => attempt(remove(team)) },
    ]),
  ];
}

/** @param {OnCallTeam} team */
function channelSection(team) {
  const group = h("span", { class: "mention" }, `@${team.handle}`);
  const channel = channelChoice(labelOf(team.channel), isAdmin() && ((channel) => saveTeam(team, () => ({ channel }))));
  return teamSection(
    { title: t("Channel") },
    h("p", { class: "on-call-sentence" }, rich("Post alerts for {group} in {channel}", { group, channel })),
  );
}

/** @param {{ team: string }} props */
export function TeamScreen({ team: key }) {
  useEffect(() => () => saveStates.delete(key), [key]);
  const team = findTeam(key);
  const title = [
    h("a", { class: "on-call-parent wide-only", href: "/alerts" }, t("Alerts"), icon("forward")),
    h("a", { class: "on-call-parent", href: "/alerts/teams" }, t("Teams"), icon("forward")),
    h("bdi", null, team?.title),
  ];
  const screen = { name: "on-call-team", title, wide: true };
  if (!onCallTeams.value) return h(Screen, screen, loadingNote());
  if (!team) {
    return h(
      Screen,
      screen,
      h(Empty, {
        icon: "search",
        title: t("Nothing here"),
        text: t("This on-call team does not exist, or you cannot read its channel."),
      }),
    );
  }

  return h(
    Screen,
    { ...screen, tools: team.may_edit && tools(team) },
    h(
      "div",
      { key, class: "on-call-team" },
      h(Notices, { team }),
      channelSection(team),
      h(Schedule, { team }),
      h(Escalation, { team }),
      h(Sources, { team }),
    ),
  );
}
