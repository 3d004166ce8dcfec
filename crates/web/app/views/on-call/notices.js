// Warns of people who cannot be rung, and offers the remedy.

import { channelApi, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { findGroup } from "../../store/groups.js";
import { openConversation } from "../../store/joined.js";
import { loadOnCall } from "../../store/on-call.js";
import { nameOf } from "../../store/people.js";
import { isAdmin, me } from "../../store/session.js";
import { gapWords, someNames } from "../alerts/words.js";
import { confirmed } from "../ui/dialog.js";
import { attempt, toast } from "../ui/toast.js";
import { button } from "./parts.js";
import { takeShift } from "./saving.js";
/** @import { OnCallTeam, Shift } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */

/** Sends a direct message, after the user has read it. @param {string} user */
export async function remindOfDevice(user) {
  const text = t("Alerts cannot ring you. Please add a device, and test it: {link}", {
    link: `${location.origin}/settings/rings`,
  });
  if (!await confirmed({ title: t("Remind {name}", { name: nameOf(user) }), text, action: t("Send") })) return;

  await request("POST", `${channelApi(await openConversation([user]))}/messages`, { text });
  toast(t("The reminder is sent."));
}

/** @param {string} title @param {Child} text @param {...Child} actions */
const warning = (title, text, ...actions) =>
  h(
    "div",
    { class: "on-call-notice", "data-testid": "on-call-notice" },
    icon("mute"),
    h("p", { class: "grow" }, h("b", null, title), text && [" · ", text]),
    actions,
  );

/** @param {OnCallTeam} team @param {Shift} gap */
function gapWarning(team, gap) {
  const { user } = gap;
  const name = user ? nameOf(user) : "";
  const small = { class: "button s" };
  return warning(
    gapWords(gap),
    user && t("{name} has that shift, and has no working device or cannot read the channel.", { name }),
    team.may_edit && user && button(t("Remind {name}", { name }), () => attempt(remindOfDevice(user)), small),
    team.may_edit && button(t("Take this shift"), () => takeShift(team, gap), small),
  );
}

/** The user's own device comes first: it is the next step in a new team. @param {OnCallTeam} team */
function deviceWarning(team) {
  if (team.unreachable.includes(me())) {
    return warning(
      t("You cannot be paged yet"),
      t("Add your phone, and answer a test on it."),
      h("a", { class: "button s primary", href: "/settings/rings" }, t("Add a device")),
    );
  }
  return team.gaps.length > 0 && gapWarning(team, team.gaps[0]);
}

/** A group can open private channels, so a shift alone makes nobody a member. @param {OnCallTeam} team */
function outsiderWarning(team) {
  const outsiders = team.rotation.people.filter((user) => !team.members.includes(user));
  if (!outsiders.length || !team.policy.steps.some(({ target }) => target === "everybody")) return null;

  const group = `@${team.handle}`;
  const { source, role } = findGroup(team.team) ?? {};
  const add = async () => {
    await request("PATCH", `/v1/groups/${encodeURIComponent(team.team)}`, { add: outsiders });
    await loadOnCall();
  };
  return warning(
    t("In the rotation, but not in {group}: {names}", { group, names: someNames(outsiders, nameOf) }),
    t("A step that rings everybody leaves them out."),
    isAdmin() && source === "admin" && !role &&
      button(t("Add to {group}", { group }), () => attempt(add()), { class: "button s" }),
  );
}

/** @param {{ team: OnCallTeam }} props */
export const Notices = ({ team }) => [deviceWarning(team), outsiderWarning(team)];
