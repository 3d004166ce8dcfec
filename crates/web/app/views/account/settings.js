// The settings: the user's profile and account, and the choices of this browser.

import { call } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { lazy } from "../../lib/lazy.js";
import { learnPerson, person } from "../../store/people.js";
import { enterKey, plainField, theme } from "../../store/preferences.js";
import { me, session } from "../../store/session.js";
import { Avatar } from "../ui/avatar.js";
import { Check, Field, Form } from "../ui/form.js";
import { Screen } from "../ui/screen.js";
import { attempt, toast } from "../ui/toast.js";
import { LanguageSetting } from "./language.js";
import { setPassword } from "./new-password.js";
import { NotificationSettings } from "./notifications.js";
import { setting } from "./parts.js";
import { PASSWORD_RULE, passwordField, username } from "./password.js";
import { Portrait } from "./portrait.js";
import { askToSignOut } from "./sign-out.js";
import { Tokens } from "./tokens.js";
import { WaysIn } from "./ways-in.js";
import { browserZone, saveBrowserZone } from "./zone.js";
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
      ? call("PUT", "/v1/me/picture", picture)
      : call("DELETE", `/v1/users/${encodeURIComponent(me())}/picture`));
  learnPerson({ handle: me(), picture: answer.picture });
}

/** @param {Record<string, string>} fields */
async function saveName(fields) {
  const display_name = fields.display_name.trim() || null;
  await call("PATCH", "/v1/me", { display_name });
  learnPerson({ handle: me(), display_name });
  toast("Your name is saved.");
}

/** @param {Record<string, string>} fields */
async function saveTitle(fields) {
  const title = fields.title.trim() || null;
  await call("PATCH", "/v1/me", { title });
  learnPerson({ handle: me(), title });
  toast("Your title is saved.");
}

/** @param {string} saved */
function zoneLine(saved) {
  const change = { type: "button", class: "link", onClick: () => attempt(saveBrowserZone()) };
  return h(
    "p",
    { class: "muted", "data-testid": "zone" },
    `Your card shows the time of ${saved}. `,
    saved !== browserZone() && h("button", change, `Change it to ${browserZone()}`),
  );
}

function Profile() {
  const { display_name, picture, title, time_zone } = person(me());
  const hint = "The page cuts out the square in the middle.";
  const name = {
    label: "Full name",
    name: "display_name",
    autocomplete: "name",
    maxlength: 80,
    value: display_name ?? "",
  };
  return [
    h(Portrait, { hasPicture: Boolean(picture), hint, save: savePicture }, h(Avatar, { handle: me(), size: "l" })),
    h(Form, { testid: "display-name", action: "Save name", quiet: true, send: saveName }, h(Field, name)),
    h(
      Form,
      { testid: "title", action: "Save title", quiet: true, send: saveTitle },
      h(Field, { label: "Title", name: "title", maxlength: 80, value: title ?? "", hint: "What you do in the team." }),
    ),
    time_zone && zoneLine(time_zone),
  ];
}

const passwordForm = () =>
  h(
    Form,
    {
      testid: "password",
      action: "Change password",
      quiet: true,
      blame: { wrong_password: "old" },
      send: ({ old, password }) => setPassword({ old, password }),
    },
    username(me()),
    passwordField("Current password", "current-password", { name: "old" }),
    passwordField("New password", "new-password", { hint: PASSWORD_RULE }),
  );

function Account() {
  const hasAccount = session.value?.account;
  const you = ["You are signed in as ", h("b", null, h("bdi", null, me())), "."];
  return [
    setting(
      "Profile",
      you,
      hasAccount
        ? h(Profile, null)
        : h("p", null, "A full name and a picture need an account. An admin can create one."),
    ),
    h(LanguageSetting, null),
    setting(
      "Theme",
      "For this browser.",
      choices({ name: "theme", label: "Theme", class: "choices across" }, theme, [["auto", "System"], [
        "light",
        "Light",
      ], ["dark", "Dark"]]),
    ),
    setting(
      "Enter key",
      "While you write a message.",
      choices({ name: "enter", label: "Enter key", class: "choices" }, enterKey, [
        ["sends", "Sends the message", "Shift+Enter starts a new line."],
        ["adds", "Starts a new line", "Ctrl+Enter sends the message."],
      ]),
    ),
    setting(
      "Composer",
      "For this browser.",
      h(Check, {
        name: "plain-field",
        label: "Write in a plain field",
        hint: "The composer shows signs such as *bold* instead of formats.",
        checked: plainField.value,
        onChange: () => plainField.value = !plainField.value,
      }),
    ),
    hasAccount && h(WaysIn, null, setting("Password", "A new password signs your other browsers out.", passwordForm())),
    hasAccount && setting("Browsers and programs", "Each has a token, and acts in your name.", h(Tokens, null)),
  ];
}

const assistants = lazy(() => import("../assistants/settings.js"), "views/assistants/assistants.css");

function Assistants() {
  const code = assistants();
  return code && h(code.AssistantSettings, null);
}

const TABS = [["/settings", "Account"], ["/settings/notifications", "Notifications"], [
  "/settings/assistants",
  "Assistants",
]];

/** @param {{ route: Route }} props */
export function Settings({ route: { parts: [tab] } }) {
  const current = Math.max(0, TABS.findIndex(([href]) => href === `/settings/${tab}`));
  // Only an account can connect an assistant.
  const links = TABS.slice(0, session.value?.account ? 3 : 2).map(([href, label], at) =>
    h("a", { href, "aria-current": at === current ? "page" : null }, label)
  );
  const tabs = h("nav", { class: "tabs", "aria-label": "Settings" }, links);
  const tools = h("button", { type: "button", class: "button", onClick: askToSignOut }, icon("leave"), "Sign out");
  return h(
    Screen,
    { name: "settings", title: "Settings", tabs, tools },
    h([Account, NotificationSettings, Assistants][current], null),
  );
}
