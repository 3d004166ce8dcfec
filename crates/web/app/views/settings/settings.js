// The settings: the user's profile and account, and the choices of this browser.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { rich, t } from "../../lib/language.js";
import { browserZone } from "../../lib/time.js";
import { learnPerson, person } from "../../store/people.js";
import { clock, enterKey, plainField, theme } from "../../store/preferences.js";
import { hasOnCall, me, session } from "../../store/session.js";
import { NotificationSettings } from "../account/notifications.js";
import { setting } from "../account/parts.js";
import { Portrait } from "../account/portrait.js";
import { askToSignOut } from "../account/sign-out.js";
import { saveBrowserZone } from "../account/zone.js";
import { Avatar } from "../ui/avatar.js";
import { confirmed } from "../ui/dialog.js";
import { onDemand } from "../ui/on-demand.js";
import { Screen } from "../ui/screen.js";
import { ofBrowser, Setting } from "../ui/setting.js";
import { attempt } from "../ui/toast.js";
import { LanguageSetting } from "./language.js";
import { Passkeys } from "./passkeys.js";
import { Tokens } from "./tokens.js";
import { WaysIn } from "./ways-in.js";
/** @import { Route } from "../../store/router.js" */

/** @param {Blob | null} picture */
async function savePicture(picture) {
  const text = t("The picture is deleted. People see initials instead.");
  if (!picture && !await confirmed({ title: t("Remove your picture?"), text, action: t("Remove"), danger: true })) {
    return;
  }

  const response =
    await (picture
      ? request("PUT", "/v1/me/picture", picture)
      : request("DELETE", `/v1/users/${encodeURIComponent(me())}/picture`));
  learnPerson({ handle: me(), picture: response.picture });
}

/** @param {"display_name" | "title"} field @param {string} text */
async function saveProfile(field, text) {
  const change = { [field]: text.trim() || null };
  await request("PATCH", "/v1/me", change);
  learnPerson({ ...change, handle: me() });
}

/** @param {string} saved */
function zoneLine(saved) {
  const change = { type: "button", class: "link", onClick: () => attempt(saveBrowserZone()) };
  return h(
    "p",
    { class: "muted", "data-testid": "zone" },
    t("Your card shows your local time, in the time zone {zone}.", { zone: saved }),
    " ",
    saved !== browserZone() && h("button", change, t("Change it to {zone}", { zone: browserZone() })),
  );
}

function Profile() {
  const { display_name, picture, title, time_zone } = person(me());
  const hint = t("The picture is cropped to a square.");
  return [
    h(Portrait, { hasPicture: Boolean(picture), hint, save: savePicture }, h(Avatar, { handle: me(), size: "l" })),
    h(Setting, {
      name: "display_name",
      testid: "display-name",
      kind: "text",
      label: t("Full name"),
      input: { autocomplete: "name", maxlength: 80 },
      value: display_name ?? "",
      save: (text) => saveProfile("display_name", text),
    }),
    h(Setting, {
      name: "title",
      testid: "title",
      kind: "text",
      label: t("Title|job"),
      hint: t("What you do in the team."),
      input: { maxlength: 80 },
      value: title ?? "",
      save: (text) => saveProfile("title", text),
    }),
    time_zone && zoneLine(time_zone),
  ];
}

const Theme = () =>
  h(Setting, {
    ...ofBrowser("theme", theme),
    kind: "select",
    label: t("Theme"),
    hint: t("For this browser."),
    choices: [
      { value: "auto", label: t("System|theme") },
      { value: "light", label: t("Light|theme") },
      { value: "dark", label: t("Dark|theme") },
    ],
  });

const Clock = () =>
  h(Setting, {
    ...ofBrowser("clock", clock),
    kind: "select",
    label: t("Time format"),
    hint: t("For this browser."),
    choices: [
      { value: "auto", label: t("As in your language") },
      { value: "h12", label: t("12-hour clock") },
      { value: "h23", label: t("24-hour clock") },
    ],
  });

const Writing = () => [
  h(Setting, {
    ...ofBrowser("enter", enterKey),
    kind: "radio",
    label: t("Enter key"),
    choices: [
      { value: "sends", label: t("Sends the message"), hint: t("Shift+Enter starts a new line.") },
      { value: "adds", label: t("Starts a new line"), hint: t("Ctrl+Enter sends the message.") },
    ],
  }),
  h(Setting, {
    ...ofBrowser("plain-field", plainField),
    kind: "switch",
    label: t("Write in a plain field"),
    hint: t("The message box shows markup such as *bold* while you type."),
  }),
];

function Account() {
  const hasAccount = session.value?.account;
  const you = rich("You are signed in as {username}.", { username: h("b", null, h("bdi", null, me())) });
  return [
    setting(
      t("Profile"),
      you,
      hasAccount
        ? h(Profile, null)
        : h("p", null, t("A full name and a picture need an account. An admin can create one.")),
    ),
    setting(t("Appearance"), null, h(LanguageSetting, null), h(Theme, null), h(Clock, null)),
    setting(t("Composer"), t("For this browser."), h(Writing, null)),
    hasAccount && session.value?.passkey_host && h(Passkeys, null),
    hasAccount && h(WaysIn, null),
    hasAccount && setting(t("Browsers and programs"), t("Each has a token, and acts in your name."), h(Tokens, null)),
  ];
}

const Assistants = onDemand(() =>
  import("../assistants/settings.js").then(({ AssistantSettings }) => AssistantSettings)
);

const Rings = onDemand(() => import("../on-call/reach.js").then(({ Reach }) => Reach));

const TABS = [
  { href: "/settings", label: t("Account"), View: Account },
  { href: "/settings/notifications", label: t("Notifications"), View: NotificationSettings },
  { href: "/settings/rings", label: t("Alert devices"), View: Rings, isShown: hasOnCall },
  // Only an account can connect an assistant.
  { href: "/settings/assistants", label: t("Assistants"), View: Assistants, isShown: () => session.value?.account },
];

/** @param {{ route: Route }} props */
export function Settings({ route: { parts: [tab] } }) {
  const shown = TABS.filter(({ isShown }) => !isShown || isShown());
  const current = shown.find(({ href }) => href === `/settings/${tab}`) ?? TABS[0];
  const links = shown.map(({ href, label }) =>
    h("a", { href, "aria-current": href === current.href ? "page" : null }, label)
  );
  const tabs = h("nav", { class: "tabs", "aria-label": t("Settings") }, links);
  const tools = h("button", { type: "button", class: "button", onClick: askToSignOut }, icon("leave"), t("Sign out"));
  return h(
    Screen,
    { name: "settings", title: t("Settings"), tabs, tools },
    h(current.View, null),
  );
}
