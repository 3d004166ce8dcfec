// The first admin's first screen: the team's name, its first channel or an import, and the invitations.

import { call, channelApi, get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { searchChannels } from "../../store/channels.js";
import { join } from "../../store/joined.js";
import { searchPeople } from "../../store/people.js";
import { go, route } from "../../store/router.js";
import { isAdmin, loadTeam, me, session, teamName } from "../../store/session.js";
import { useFocus } from "../ui/focus.js";
import { Check, Field, Form, Secret } from "../ui/form.js";
import { counted, usePages } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { useWatch } from "../ui/watch.js";
import { inviteList } from "./invite-list.js";
import { JoinLink } from "./join-link.js";
import { Lead } from "./parts.js";

/** @param {Record<string, string>} fields */
async function save({ name, start }) {
  await call("PATCH", "/v1/team", { name });
  // An import needs the name `general` for Slack's channel.
  if (start === "fresh") {
    await call("PUT", channelApi("general"));
    await join("general");
    await call("PATCH", "/v1/team", { default_channels: [...(await get("/v1/team")).default_channels, "general"] });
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
  h(Head, { title: "Set up your team", text: "You can change all of this later, under Admin." }),
  h(
    Form,
    { testid: "setup", action: "Continue", send: save },
    h(Field, {
      label: "Team name",
      name: "name",
      value: session.peek()?.team ?? "",
      placeholder: "Acme",
      required: true,
      maxlength: 80,
    }),
    h(Check, {
      type: "radio",
      name: "start",
      value: "fresh",
      defaultChecked: true,
      label: "Start with #general",
      hint: "Every new person is in this channel.",
    }),
    h(Check, {
      type: "radio",
      name: "start",
      value: "slack",
      label: "Import from Slack",
      hint: "Bring your people, channels, messages and files.",
    }),
  ),
];

const finish = () =>
  h("div", { class: "buttons" }, h("a", { class: "button primary", href: "/" }, `Open ${teamName()}`));

/** @param {string} text */
const personal = (text) =>
  h(
    Lead,
    { icon: "people", title: "Personal invitations", text },
    h("button", { type: "button", class: "button", onClick: inviteList }, "Invite from a list"),
  );

const invite = () => [
  h(Head, { title: "Invite your team", text: "You also find this under Admin." }),
  h(JoinLink, null),
  personal("Paste names or e-mail addresses."),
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
  const result = `The team now has ${counted(channels, "public channel")}, and ${
    counted(people, "person", "people")
  } to invite.`;
  return h(
    "p",
    { class: "row admin-imported", role: "status", "data-testid": "imported" },
    channels ? [icon("ok"), result] : [icon("clock"), "Nothing is imported yet. The result appears here."],
  );
}

const fromSlack = () => [
  h(Head, {
    title: "Import from Slack",
    text: "Import before people write here, so that the channels keep their names.",
  }),
  h("p", null, "1. An owner of the workspace exports it in Slack's settings. Copy the zip to this server."),
  h(Secret, {
    label: "2. Run this on the server, with your username at Slack in the place of YOU. Add --dry-run for a preview.",
    secret: `sudo lockstep import slack export.zip --fetch-files --user YOU=${me()}`,
  }),
  h(Imported, null),
  h("p", null, "3. Invite the people into their imported accounts."),
  personal("Choose “Add imported people”."),
  finish(),
];

export function Setup() {
  const step = route.value.query.get("step") ?? "";
  const content = step === "fresh" ? invite : step === "slack" ? fromSlack : first;
  return h(
    Screen,
    { name: "setup", title: "Welcome" },
    isAdmin()
      ? h("div", { key: step, class: "admin-setup" }, content())
      : h(Empty, { icon: "shield", title: "Only admins set up the team" }),
  );
}
