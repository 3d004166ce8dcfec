// The settings of an app: its name, its addresses, its events, its commands and its shortcuts.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { askAsAdmin } from "../account/password.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Check, Field, Form } from "../ui/form.js";
import { isDone, toast } from "../ui/toast.js";
/** @import { App } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */

/** @typedef {{ app: App, reload: () => Promise<void> }} AppProps */
/** @typedef {Record<string, string>} Fields */
/**
 * A list in the settings.
 * @typedef {object} Kind
 * @property {"commands" | "shortcuts"} list
 * @property {string} title
 * @property {string} testid
 * @property {string} addTitle
 * @property {string} editTitle
 * @property {(one: any) => string[]} words its name, and a remark
 * @property {(one: any) => Child} fields
 * @property {(fields: Fields) => object} read
 */

/** @param {App} app */
export const appPath = ({ name }) => /** @type {const} */ (`/v1/apps/${encodeURIComponent(name)}`);

/** @param {any} record @param {string} name @param {string} label @param {object} [more] */
const field = (record, name, label, more) => h(Field, { label, name, value: record[name] ?? "", ...more });

const OWN_ADDRESS = { type: "url", placeholder: t("The same as the app's") };

/** @type {Kind[]} */
const KINDS = [{
  list: "commands",
  title: t("Commands"),
  testid: "app-command",
  addTitle: t("Add command"),
  editTitle: t("Edit command"),
  words: (one) => [one.command, one.usage_hint],
  fields: (one) => [
    // deno-lint-ignore texts/untranslated
    field(one, "command", t("Command"), { required: true, placeholder: "/deploy", autocapitalize: "none" }),
    field(one, "description", t("Description")),
    field(one, "usage_hint", t("Arguments"), { placeholder: t("[service] [version]") }),
    field(one, "url", t("Address"), OWN_ADDRESS),
    h(Check, { name: "should_escape", label: t("Send people and channels as ids"), defaultChecked: one.should_escape }),
  ],
  read: ({ command, url, should_escape, ...rest }) => (
    { ...rest, command: command.trim().replace(/^\/?/, "/"), url: url || null, should_escape: Boolean(should_escape) }
  ),
}, {
  list: "shortcuts",
  title: t("Shortcuts|of an app"),
  testid: "app-shortcut",
  addTitle: t("Add shortcut"),
  editTitle: t("Edit shortcut"),
  words: (one) => [one.name, one.type === "message" ? t("on messages|kind of shortcut") : t("global|kind of shortcut")],
  fields: (one) => [
    field(one, "name", t("Name"), { required: true }),
    field(one, "description", t("Description")),
    field(one, "callback_id", t("Callback id"), { required: true, autocapitalize: "none" }),
    h(Check, { name: "type", value: "message", label: t("Acts on a message"), defaultChecked: one.type === "message" }),
  ],
  read: (fields) => ({ type: "global", ...fields }),
}];

/** @param {AppProps} props @param {object} change */
async function save({ app, reload }, change) {
  const response = await askAsAdmin("PUT", appPath(app), { settings: { ...app.settings, ...change } }).catch(() =>
    null
  );
  if (response?.status === 200) {
    await reload();
    toast([t("The app is saved."), ...response.body.warnings].join(" "));
  }
  return response;
}

/** @param {AppProps} props @param {string} title @param {Child} fields @param {(fields: Fields) => object} read */
const edit = (props, title, fields, read) =>
  openDialog({ title }, (close) => {
    const send = async (/** @type {Fields} */ typed) => {
      const response = await save(props, read(typed));
      return response?.status === 200 ? close() : response;
    };
    return h(Form, { testid: "app-settings", action: t("Save"), cancel: close, send }, fields);
  });

/** @param {string} title @param {string} action @param {() => unknown} onClick @param {Child[]} rows */
const section = (title, action, onClick, rows) =>
  h(
    "section",
    { class: "field admin-section" },
    h(
      "div",
      { class: "row" },
      h("h3", { class: "grow" }, title),
      h("button", { type: "button", class: "button s", onClick }, action),
    ),
    h("ul", { class: "rows box" }, rows.length ? rows : h("li", { class: "muted" }, t("None yet"))),
  );

/** @param {AppProps} props */
function general(props) {
  const { settings } = props.app;
  const events = settings.events?.join(", ");
  const fields = [
    field(settings, "title", t("Name"), { required: true }),
    field(settings, "description", t("Description")),
    field(settings, "url", t("Address"), {
      type: "url",
      hint: t("Lockstep sends signed requests there. Leave it empty for Socket Mode."),
    }),
    field(settings, "events_url", t("URL for events"), OWN_ADDRESS),
    field(settings, "options_url", t("URL for the options of menus"), OWN_ADDRESS),
    field({ events: events ?? "all" }, "events", t("Events"), {
      hint: t("“{keyword}”, or names such as {examples}", { keyword: "all", examples: "app_mention, message.im" }),
    }),
  ];
  const read = (/** @type {Fields} */ typed) => ({
    ...typed,
    ...Object.fromEntries(["url", "events_url", "options_url"].map((name) => [name, typed[name] || null])),
    events: typed.events.trim().toLowerCase() === "all" ? null : typed.events.split(/[\s,]+/).filter(Boolean),
  });
  const rows = [
    [t("Address"), settings.url ?? t("None: the app connects with Socket Mode")],
    [t("URL for events"), settings.events_url],
    [t("URL for the options of menus"), settings.options_url],
    [t("Events"), (events ?? t("All|events")) || t("None|events")],
  ].map(([label, value]) =>
    value && h("li", null, h("div", { class: "grow" }, h("span", { class: "meta" }, label), value))
  );
  return section(t("Settings"), t("Edit settings"), () => edit(props, t("Edit settings"), fields, read), rows);
}

/** @param {AppProps} props @param {Kind} kind */
function listed(props, { list, title, testid, addTitle, editTitle, words, fields, read }) {
  /** @type {any[]} */
  const all = props.app.settings[list] ?? [];
  const open = (/** @type {string} */ heading, /** @type {number} */ at) =>
    edit(props, heading, fields(all[at] ?? {}), (typed) => ({ [list]: all.toSpliced(at, 1, read(typed)) }));
  const rows = all.map((one, at) => {
    const [name, remark] = words(one);
    const text = t("Nobody can use it any more, and its settings are lost.");
    const remove = async () =>
      await confirmed({ title: t("Remove {name}?", { name }), text, action: t("Remove"), danger: true }) &&
      isDone(await save(props, { [list]: all.toSpliced(at, 1) }));
    const tool = { type: "button", class: "tool" };
    return h(
      "li",
      { "data-testid": testid },
      h(
        "div",
        { class: "grow" },
        h("b", null, name),
        " ",
        h("span", { class: "muted" }, remark),
        h("span", { class: "meta" }, one.description),
      ),
      h(
        "button",
        { ...tool, "aria-label": t("Edit {name}", { name }), onClick: () => open(editTitle, at) },
        icon("edit"),
      ),
      h("button", { ...tool, "aria-label": t("Remove {name}", { name }), onClick: remove }, icon("delete")),
    );
  });
  return section(title, addTitle, () => open(addTitle, all.length), rows);
}

/** @param {AppProps} props */
export const AppSettings = (props) => [general(props), KINDS.map((kind) => listed(props, kind))];
