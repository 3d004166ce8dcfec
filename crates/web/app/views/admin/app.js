// One app: its state, its credentials, its manifest and its removal.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { showSince } from "../../lib/time.js";
import { go } from "../../store/router.js";
import { askAsAdmin } from "../account/password.js";
import { done } from "../account/secret.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { ErrorNote, Form, Secret } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { attempt, isDone, toast } from "../ui/toast.js";
import { appPath, AppSettings } from "./app-settings.js";
import { Lead, userPath } from "./parts.js";
/** @import { App, GivenUpEvents } from "../../api/types.js" */
/** @import { AppProps } from "./app-settings.js" */

const CREDENTIALS = ["api_url", "bot_token", "app_token", "signing_secret", "verification_token"];

export const manifestField = () =>
  h(
    "label",
    { class: "field" },
    h("span", { class: "label" }, t("Manifest, as JSON or YAML")),
    h("textarea", {
      name: "manifest",
      class: "input admin-list admin-code",
      required: true,
      autofocus: true,
      spellcheck: false,
    }),
  );

/** @param {App} app */
export function appState({ active, settings, sockets, trouble }) {
  const [dot, words] = active === false
    ? ["bad", t("No valid token")]
    : !settings.url && !sockets
    ? ["off", t("Not connected")]
    : trouble
    ? ["bad", t("Had a failure")]
    : ["", settings.url ? t("Over HTTP") : t("Connected")];
  return h("span", { class: "row", "data-testid": "app-state" }, h("span", { class: `dot ${dot}` }), words);
}

/** @param {string[]} warnings */
const notes = (warnings = []) => warnings.map((text) => h("p", { class: "error-note admin-note" }, icon("info"), text));

/** @param {Record<string, any>} response */
export function showCredentials(response, title = t("Tokens and secret")) {
  const secret = CREDENTIALS.map((name) => `SLACK_${name.toUpperCase()}=${response[name]}`).join("\n");
  const label = t("Start the app with these variables. You cannot see them again.");
  return openDialog(
    { title, testid: "new-secret", class: "admin-credentials" },
    (close) => [h(Secret, { label, secret }), notes(response.warnings), done(close)],
  );
}

/** @param {AppProps} props */
const replaceManifest = ({ app, reload }) =>
  openDialog({ title: t("Update from a manifest") }, (close) => {
    const send = async (/** @type {Record<string, string>} */ { manifest }) => {
      const response = await askAsAdmin("PUT", appPath(app), { manifest });
      if (response.status !== 200) return response;
      close();
      reload();
      const { warnings } = response.body;
      if (warnings.length) openDialog({ title: t("The app is saved") }, (end) => [notes(warnings), done(end)]);
      else toast(t("The app is saved."));
    };
    const note = h("p", { class: "meta" }, t("It replaces all settings, commands and shortcuts. The tokens stay."));
    return h(Form, { testid: "app-manifest", action: t("Update"), cancel: close, send }, manifestField(), note);
  });

/** @param {AppProps} props */
async function renew({ app }) {
  const text = t("The old ones stop working at once. The app works again when you start it with the new ones.");
  if (!await confirmed({ title: t("Replace the tokens and the secret?"), text, action: t("Replace"), danger: true })) {
    return;
  }
  const response = await askAsAdmin("POST", `${appPath(app)}/secrets`, {}).catch(() => null);
  if (isDone(response)) showCredentials(response?.body);
}

/** @param {AppProps} props */
async function remove({ app, reload }) {
  const text = t("Its tokens, commands and buttons stop working. Its messages stay.");
  if (
    !await confirmed({
      title: t("Remove {name}?", { name: app.settings.title ?? app.name }),
      text,
      action: t("Remove"),
      danger: true,
    })
  ) return;
  if (!await attempt(request("DELETE", appPath(app)))) return;
  toast(t("The app is removed."));
  go("/admin/apps");
  reload();
}

/** @param {AppProps} props */
async function toggleScope({ app, reload }) {
  const reach = app.reach === "invited" ? "team" : "invited";
  if (isDone(await askAsAdmin("PUT", `${userPath(app.name)}/access`, { reach }).catch(() => null))) reload();
}

/** @param {AppProps} props */
async function toggleGuests({ app, reload }) {
  const body = { settings: app.settings, guests: app.guests === false };
  if (isDone(await askAsAdmin("PUT", appPath(app), body).catch(() => null))) reload();
}

/** @param {AppProps} props */
async function check({ app, reload }) {
  const { ok, cause } = await request("POST", `${appPath(app)}/check`);
  toast(ok ? t("The app is reachable.") : t("The app is not reachable: {cause}.", { cause: cause ?? "" }), {
    bad: !ok,
  });
  reload();
}

/** @param {GivenUpEvents} events */
function givenUpNote({ count, at, cause }) {
  return plural(
    count,
    "The app did not take one event ({when}): {cause}.",
    "The app did not take {count} events. The last one ({when}): {cause}.",
    { when: showSince(at), cause },
  );
}

/** @param {AppProps} props */
export function AppDetails(props) {
  const { name, active, settings: { title, description }, trouble, gap_at, given_up } = props.app;
  const label = t("App actions");
  const isLimited = props.app.reach === "invited";
  const openActions = (/** @type {any} */ event) =>
    openMenu(event.currentTarget, {
      label,
      align: "end",
      items: [
        { label: t("Update from a manifest"), icon: "file", run: () => replaceManifest(props) },
        { label: t("New tokens and secret"), icon: "key", run: () => renew(props) },
        {
          label: isLimited ? t("Allow all public channels") : t("Limit to its channels"),
          icon: "hash",
          run: () => toggleScope(props),
        },
        {
          label: props.app.guests === false ? t("Let guests use the app") : t("Keep guests from the app"),
          icon: "at",
          run: () => toggleGuests(props),
        },
        "-",
        { label: t("Remove"), icon: "delete", danger: true, run: () => remove(props) },
      ],
    });
  return [
    h("p", null, h("a", { class: "tool worded", href: "/admin/apps" }, icon("back"), t("All apps"))),
    h(
      Lead,
      {
        icon: "bolt",
        title: title || name,
        text: [`@${name}`, description, isLimited ? t("Sees only its channels") : t("Sees all public channels")].filter(
          Boolean,
        ).join(" · "),
      },
      appState(props.app),
      h("button", { type: "button", class: "button end", onClick: () => attempt(check(props)) }, t("Test")),
      h("button", { type: "button", class: "tool", "aria-label": label, onClick: openActions }, icon("more")),
    ),
    active === false
      ? h(ErrorNote, null, t("The app has no valid token, so it gets nothing. Make new tokens for it, or remove it."))
      : trouble &&
        h(
          ErrorNote,
          null,
          t("A delivery failed ({when}): {cause}.", { when: showSince(trouble.at), cause: trouble.cause }),
        ),
    gap_at &&
    notes([
      t("The app has missed events ({when}). It was away for too long, or a backup was restored.", {
        when: showSince(gap_at),
      }),
    ]),
    given_up && notes([givenUpNote(given_up)]),
    h(AppSettings, props),
  ];
}
