// The settings: the user's profile and account, and the choices of this browser.

import { request } from "../../api/client.js";
import { browserZone } from "../../lib/days.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { rich, t } from "../../lib/language.js";
import { lazy } from "../../lib/lazy.js";
import { learnPerson, person } from "../../store/people.js";
import { enterKey, plainField, theme } from "../../store/preferences.js";
import { hasOnCall, me, session } from "../../store/session.js";
import { setPassword } from "../account/new-password.js";
import { NotificationSettings } from "../account/notifications.js";
import { setting } from "../account/parts.js";
import { PASSWORD_RULE, passwordField, username } from "../account/password.js";
import { Portrait } from "../account/portrait.js";
import { askToSignOut } from "../account/sign-out.js";
import { saveBrowserZone } from "../account/zone.js";
import { Avatar } from "../ui/avatar.js";
import { Check, Field, Form } from "../ui/form.js";
import { Screen } from "../ui/screen.js";
import { attempt, toast } from "../ui/toast.js";
import { LanguageSetting } from "./language.js";
import { Tokens } from "./tokens.js";
import { WaysIn } from "./ways-in.js";
/** @import { Route } from "../../store/router.js" */

/**
 * @template {string} T
 * @param {{ name: string, label: string, class: string }} group
 * @param {{ value: T }} chosen
 * @param {[T, string, string?][]} options each with its value, its label and a hint
 */
function choices({ name, label, class: classes }, chosen, options) {
  const option = (/** @type {[T, string, string?]} */ [value, text, hint]) =>
    h(
      "label",
      { class: "option choice" },
      h("input", { type: "radio", name, checked: chosen.value === value, onChange: () => chosen.value = value }),
      h("span", { class: "grow" }, h("b", null, text), hint && h("span", { class: "meta" }, hint)),
    );
  return h("div", { class: classes, role: "radiogroup", "aria-label": label }, options.map(option));
}

/** @param {Blob | null} picture */
async function savePicture(picture) {
  const answer =
    await (picture
      ? request("PUT", "/v1/me/picture", picture)
      : request("DELETE", `/v1/users/${encodeURIComponent(me())}/picture`));
  learnPerson({ handle: me(), picture: answer.picture });
}

/** @param {Record<string, string>} fields */
async function saveName(fields) {
  const display_name = fields.display_name.trim() || null;
  await request("PATCH", "/v1/me", { display_name });
  learnPerson({ handle: me(), display_name });
  toast(t("Your name is saved."));
}

/** @param {Record<string, string>} fields */
async function saveTitle(fields) {
  const title = fields.title.trim() || null;
  await request("PATCH", "/v1/me", { title });
  learnPerson({ handle: me(), title });
  toast(t("Your title is saved."));
}

/** @param {string} saved */
function zoneLine(saved) {
  const change = { type: "button", class: "link", onClick: () => attempt(saveBrowserZone()) };
  return h(
    "p",
    { class: "muted", "data-testid": "zone" },
    t("Your card shows the time of {zone}.", { zone: saved }),
    " ",
    saved !== browserZone() && h("button", change, t("Change it to {zone}", { zone: browserZone() })),
  );
}

function Profile() {
  const { display_name, picture, title, time_zone } = person(me());
  const hint = t("The page cuts out the square in the middle.");
  const name = {
    label: t("Full name"),
    name: "display_name",
    autocomplete: "name",
    maxlength: 80,
    value: display_name ?? "",
  };
  return [
    h(Portrait, { hasPicture: Boolean(picture), hint, save: savePicture }, h(Avatar, { handle: me(), size: "l" })),
    h(Form, { testid: "display-name", action: t("Save name"), quiet: true, send: saveName }, h(Field, name)),
    h(
      Form,
      { testid: "title", action: t("Save title"), quiet: true, send: saveTitle },
      h(Field, {
        label: t("Title|job"),
        name: "title",
        maxlength: 80,
        value: title ?? "",
        hint: t("What you do in the team."),
      }),
    ),
    time_zone && zoneLine(time_zone),
  ];
}

const passwordForm = () =>
  h(
    Form,
    {
      testid: "password",
      action: t("Change password"),
      quiet: true,
      blame: { wrong_password: "old" },
      send: ({ old, password }) => setPassword({ old, password }),
    },
    username(me()),
    passwordField(t("Current password"), "current-password", { name: "old" }),
    passwordField(t("New password"), "new-password", { hint: PASSWORD_RULE }),
  );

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
    h(LanguageSetting, null),
    setting(
      t("Theme"),
      t("For this browser."),
      choices({ name: "theme", label: t("Theme"), class: "choices across" }, theme, [
        ["auto", t("System|theme")],
        ["light", t("Light|theme")],
        ["dark", t("Dark|theme")],
      ]),
    ),
    setting(
      t("Enter key"),
      t("While you write a message."),
      choices({ name: "enter", label: t("Enter key"), class: "choices" }, enterKey, [
        ["sends", t("Sends the message"), t("Shift+Enter starts a new line.")],
        ["adds", t("Starts a new line"), t("Ctrl+Enter sends the message.")],
      ]),
    ),
    setting(
      t("Composer"),
      t("For this browser."),
      h(Check, {
        name: "plain-field",
        label: t("Write in a plain field"),
        hint: t("The composer shows signs such as *bold* instead of formats."),
        checked: plainField.value,
        onChange: () => plainField.value = !plainField.value,
      }),
    ),
    hasAccount &&
    h(WaysIn, null, setting(t("Password"), t("A new password signs your other browsers out."), passwordForm())),
    hasAccount && setting(t("Browsers and programs"), t("Each has a token, and acts in your name."), h(Tokens, null)),
  ];
}

const assistants = lazy(() => import("../assistants/settings.js"), "views/assistants/assistants.css");

function Assistants() {
  const code = assistants();
  return code && h(code.AssistantSettings, null);
}

const reach = lazy(() => import("../on-call/reach.js"), "views/on-call/on-call.css");

function Rings() {
  const code = reach();
  return code && h(code.Reach, null);
}

const TABS = [
  { href: "/settings", label: t("Account"), View: Account },
  { href: "/settings/notifications", label: t("Notifications"), View: NotificationSettings },
  { href: "/settings/rings", label: t("How you are rung"), View: Rings, isShown: hasOnCall },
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
