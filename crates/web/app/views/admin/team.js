// The tab with the settings of the whole team.

import { get, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { loadTeam } from "../../store/session.js";
import { setting } from "../account/parts.js";
import { Loading, useLoad } from "../ui/loading.js";
import { thenReload } from "../ui/saving.js";
import { Setting } from "../ui/setting.js";
import { useWatch } from "../ui/watch.js";
import { Assistants } from "./assistants.js";
import { Calls } from "./calls.js";
import { ChannelPicker } from "./channel-picker.js";
/** @import { Team as Settings } from "../../api/types.js" */

/** @typedef {(change: object) => Promise<unknown>} Save */

/** @param {Settings} team @param {Save} save */
function basics(team, save) {
  const label = t("Default channels");
  return [
    h(Setting, {
      name: "name",
      testid: "team-name",
      kind: "text",
      label: t("Team name"),
      hint: t("It stands above the sidebar, and on the sign-in page for anybody to see."),
      input: { placeholder: "Lockstep", maxlength: 80 },
      value: team.name ?? "",
      save: (name) => save({ name }).then(loadTeam),
    }),
    h(Setting, {
      name: "default_channels",
      testid: "default-channels",
      kind: (saver) => h(ChannelPicker, { label, chosen: saver.shown, onChange: (keys) => saver.choose(keys) }),
      label,
      hint: team.default_channels.length
        ? t("New people begin in these public channels. Existing accounts keep their channels.")
        : t("Without a default channel, new people join #general, if it exists."),
      value: team.default_channels,
      save: (default_channels) => save({ default_channels }),
    }),
  ];
}

const PUSH_TEXT = {
  name: "push_text",
  label: t("Show names and texts in pushes"),
  hint: t(
    "Pushes are encrypted on their way, but a locked screen may show them. Without this, they say only “New message”.",
  ),
};
const MAIL_TEXT = {
  name: "mail_text",
  label: t("Show names and texts in emails"),
  hint: t("Mail servers can read and keep them. Without this, an email says only that messages have arrived."),
};
const LINK_PREVIEWS = {
  name: "link_previews",
  label: t("Show previews of links"),
  hint: t("The server fetches each linked page once, so that site learns of the link. Readers contact no other site."),
};

/** Each of these lets data leave the server, so turning it on asks first. @param {Record<string, unknown>} team @param {Save} save */
const privacy = (team, save) =>
  [LINK_PREVIEWS, PUSH_TEXT, MAIL_TEXT].map(({ name, label, hint }) =>
    name in team && h(Setting, {
      name,
      kind: "switch",
      label,
      hint,
      value: team[name],
      ask: (isOn) => isOn && { title: label, text: hint, action: t("Turn on") },
      save: (isOn) => save({ [name]: isOn }),
    })
  );

export function Team() {
  const loaded = useLoad("", () => /** @type {Promise<Settings>} */ (get("/v1/team")));
  useWatch(({ type }) => type === "team_changed", loaded.reload);
  const team = loaded.value;
  if (!team) return h(Loading, { of: loaded });

  /** @type {Save} */
  const save = (change) => thenReload(request("PATCH", "/v1/team", change), loaded.reload);
  return [
    setting(t("Team"), null, basics(team, save)),
    setting(t("Privacy"), t("The data that may leave your server."), privacy(team, save)),
    setting(
      t("Webhooks"),
      null,
      h(Setting, {
        name: "member_webhooks",
        kind: "switch",
        label: t("Let members create webhooks"),
        hint: t("A member's webhook posts in their name. Existing ones keep working if you turn this off."),
        value: team.member_webhooks,
        save: (member_webhooks) => save({ member_webhooks }),
      }),
    ),
    "assistants" in team && h(Assistants, { saved: team.assistants, save: (assistants) => save({ assistants }) }),
    "calls" in team && h(Calls, { saved: team.calls, save: (calls) => save({ calls }) }),
  ];
}
