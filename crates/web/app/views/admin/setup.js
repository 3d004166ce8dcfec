// The first admin's first screen: the team's name, its first channel or an import, and the invitations.

import { channelApi, get, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { searchChannels } from "../../store/channels.js";
import { join } from "../../store/joined.js";
import { searchPeople } from "../../store/people.js";
import { go, route } from "../../store/router.js";
import { isAdmin, loadTeam, me, session, teamName } from "../../store/session.js";
import { useFocus } from "../ui/focus.js";
import { Check, Field, Form, Secret } from "../ui/form.js";
import { usePages } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { useWatch } from "../ui/watch.js";
import { inviteList } from "./invite-list.js";
import { JoinLink } from "./join-link.js";
import { Lead } from "./parts.js";

/** @param {Record<string, string>} fields */
async function save({ name, start }) {
  await request("PATCH", "/v1/team", { name });
  // An import needs the name `general` for Slack's channel.
  if (start === "fresh") {
    await request("PUT", channelApi("general"));
    await join("general");
    await request("PATCH", "/v1/team", { default_channels: [...(await get("/v1/team")).default_channels, "general"] });
  }
  await loadTeam();
  go(`/setup?step=${start}`);
}

/** @param {{ title: string, text: string }} props */
function Head({ title, text }) {
  useFocus(".admin-setup :is([name=name], .button)");
  return h("header", null, h("h2", null, title), h("p", { class: "muted" }, text));
}

const first = () => [
  h(Head, { title: t("Set up your team"), text: t("You can change all of this later, under Admin.") }),
  h(
    Form,
    { testid: "setup", action: t("Continue"), send: save },
    h(Field, {
      label: t("Team name"),
      name: "name",
      value: session.peek()?.team ?? "",
      placeholder: t("Acme|example of a team name"),
      required: true,
      maxlength: 80,
    }),
    h(Check, {
      type: "radio",
      name: "start",
      value: "fresh",
      defaultChecked: true,
      label: t("Start with #general"),
      hint: t("Every new person is in this channel."),
    }),
    h(Check, {
      type: "radio",
      name: "start",
      value: "slack",
      label: t("Import from Slack"),
      hint: t("Bring your people, channels, messages and files."),
    }),
  ),
];

const finish = () =>
  h(
    "div",
    { class: "buttons" },
    h("a", { class: "button primary", href: "/" }, t("Open {team}", { team: teamName() })),
  );

/** @param {string} text */
const personal = (text) =>
  h(
    Lead,
    { icon: "people", title: t("Personal invitations"), text },
    h("button", { type: "button", class: "button", onClick: () => inviteList() }, t("Invite from a list")),
  );

const invite = () => [
  h(Head, { title: t("Invite your team"), text: t("You also find this under Admin.") }),
  h(JoinLink, null),
  personal(t("Paste names or email addresses.")),
  finish(),
];

/** The cluster does not record the end of an import, so this shows what has arrived. */
function Imported() {
  const list = usePages("", async (_, signal) => {
    const [channels, people] = await Promise.all([
      searchChannels({ show: "all", limit: 1 }, signal),
      searchPeople({ show: "without_password", limit: 1 }, signal),
    ]);
    return { items: [channels.total, people.total] };
  });
  useWatch(() => false, list.reload, { polls: true });
  const [channels = 0, people = 0] = list.items;
  const result = plural(
    channels,
    "The team now has {count} public channel, and {people} to invite.",
    "The team now has {count} public channels, and {people} to invite.",
    { people: plural(people, "{count} person", "{count} people|that are left to invite") },
  );
  return h(
    "p",
    { class: "row admin-imported", role: "status", "data-testid": "imported" },
    channels ? [icon("ok"), result] : [icon("clock"), t("Nothing is imported yet. The result appears here.")],
  );
}

const fromSlack = () => [
  h(Head, {
    title: t("Import from Slack"),
    text: t("Import before people write here, so that the channels keep their names."),
  }),
  h("p", null, t("1. An owner of the workspace exports it in Slack's settings. Copy the zip to this server.")),
  h(Secret, {
    label: t(
      "2. Run this on the server, with your username at Slack in the place of YOU. Add --dry-run for a preview.",
    ),
    // deno-lint-ignore texts/untranslated
    secret: `sudo lockstep import slack export.zip --fetch-files --user YOU=${me()}`,
  }),
  h(Imported, null),
  h("p", null, t("3. Invite the people into their imported accounts.")),
  personal(t("Choose “Add imported people”.")),
  finish(),
];

export function Setup() {
  const step = route.value.query.get("step") ?? "";
  const content = step === "fresh" ? invite : step === "slack" ? fromSlack : first;
  return h(
    Screen,
    { name: "setup", title: t("Welcome") },
    isAdmin()
      ? h("div", { key: step, class: "admin-setup" }, content())
      : h(Empty, { icon: "shield", title: t("Only admins set up the team") }),
  );
}
