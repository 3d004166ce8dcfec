// The tab with the apps: lists and creates them.

import { get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { go, route } from "../../store/router.js";
import { askAsAdmin } from "../account/password.js";
import { Avatar } from "../ui/avatar.js";
import { openDialog } from "../ui/dialog.js";
import { Check, Field, Form } from "../ui/form.js";
import { More, usePages } from "../ui/pages.js";
import { Empty } from "../ui/screen.js";
import { useWatch } from "../ui/watch.js";
import { AppDetails, appState, manifestField, showCredentials } from "./app.js";
import { AdminTable, column, Lead } from "./parts.js";
/** @import { App } from "../../api/types.js" */

/** @param {{ close: () => void, onCreated: () => Promise<void> }} props */
function NewApp({ close, onCreated }) {
  const [hasManifest, setHasManifest] = useState(true);
  const [seesAll, setSeesAll] = useState(false);
  const send = async (/** @type {Record<string, string>} */ { name, title, manifest, reach }) => {
    const body = { name: name.trim() || undefined, reach, ...hasManifest ? { manifest } : { settings: { title } } };
    const response = await askAsAdmin("POST", "/v1/apps", body);
    if (response.status !== 201) return response;
    onCreated();
    go(`/admin/apps/${encodeURIComponent(response.body.app.name)}`);
    showCredentials(response.body);
  };
  const way = (/** @type {string} */ label, /** @type {boolean} */ is) =>
    h(Check, { type: "radio", name: "way", label, checked: hasManifest === is, onChange: () => setHasManifest(is) });
  const hint = t("People mention the app with it. Without one, it comes from the app's name.");
  return h(
    Form,
    { testid: "new-app", action: t("Create"), cancel: close, send, blame: { user_exists: "name" } },
    h(
      "div",
      { class: "app-choices", role: "radiogroup", "aria-label": t("Start|how to begin a new app") },
      way(t("From a Slack app manifest"), true),
      way(t("From scratch"), false),
    ),
    hasManifest ? manifestField() : h(Field, { label: t("Name"), name: "title", required: true, maxlength: 80 }),
    h(Field, { label: t("Username (optional)"), name: "name", icon: "at", autocapitalize: "none", hint }),
    h(
      "div",
      { class: "app-choices", role: "radiogroup", "aria-label": t("Channels that the app sees") },
      h(Check, {
        type: "radio",
        name: "reach",
        value: "invited",
        label: t("Sees only channels that it is added to"),
        checked: !seesAll,
        onChange: () => setSeesAll(false),
      }),
      h(Check, {
        type: "radio",
        name: "reach",
        value: "team",
        label: t("Sees all public channels"),
        checked: seesAll,
        onChange: () => setSeesAll(true),
      }),
    ),
  );
}

/** @param {App} app */
function row(app) {
  const { name, settings: { title, commands = [] } } = app;
  const link = h(
    "a",
    { class: "row", href: `/admin/apps/${encodeURIComponent(name)}` },
    h(Avatar, { handle: name, size: "s", app: true }),
    h(
      "span",
      { class: "names" },
      h("b", { class: "cut" }, h("bdi", null, title || name)),
      h("span", { class: "cut muted" }, `@${name}`),
    ),
  );
  return h(
    "tr",
    { key: name, "data-testid": "app", "data-name": name },
    h("td", null, link),
    h("td", { class: "wide-only cut" }, commands.map(({ command }) => command).join(", ") || t("None|commands")),
    h("td", null, appState(app)),
  );
}

export function Apps() {
  const list = usePages(
    "",
    async (_, signal) => ({ items: /** @type {App[]} */ ((await get("/v1/apps", { signal })).apps) }),
  );
  useWatch(() => false, list.reload, { polls: true });
  const app = list.items.find(({ name }) => name === route.value.parts[1]);
  if (app) return h(AppDetails, { key: app.name, app, reload: list.reload });
  const create = () => openDialog({ title: t("New app") }, (close) => h(NewApp, { close, onCreated: list.reload }));
  const columns = [column(t("Name")), column(t("Commands"), "wide-only"), column(t("Status"), "state")];
  const text = t("Paste the manifest of your Slack app, and start the app with its new tokens.");
  return [
    h(
      Lead,
      {
        icon: "bolt",
        title: t("Apps"),
        text: t("An app is a bot with commands, buttons and forms. It uses Slack's API."),
      },
      h("button", { type: "button", class: "button primary", onClick: create }, icon("plus"), t("New app")),
    ),
    list.items.length > 0 && h(AdminTable, { label: t("Apps"), columns }, list.items.map(row)),
    list.isEmpty && h(Empty, { icon: "bolt", title: t("No apps yet"), text }),
    h(More, { list }),
  ];
}
