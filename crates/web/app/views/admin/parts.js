// The parts that the admin's tabs share: tables, the box above them, channels, and small dialogs.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { nameOf } from "../../store/people.js";
import { showSecret } from "../account/secret.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { CANCELLED } from "../ui/saving.js";
/** @import { FoundUser, Invitation } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */

/** @param {string} label @param {string} [classes] */
export const column = (label, classes) => h("th", { scope: "col", class: classes }, label);

/** A column that a phone leaves out. @param {string} label @param {string} width its class */
export const wideColumn = (label, width) => column(label, `${width} wide-only`);

export const actionsColumn = () =>
  h("th", { scope: "col", class: "actions" }, h("span", { class: "unseen" }, t("Actions")));

/** @param {string} name @param {(anchor: HTMLElement) => unknown} open opens the row's menu */
export function actionsCell(name, open) {
  const onClick = (/** @type {any} */ event) => open(event.currentTarget);
  const button = {
    type: "button",
    class: "tool",
    "aria-label": t("Actions for {name}", { name }),
    "aria-haspopup": "menu",
    onClick,
  };
  return h("td", { class: "actions" }, h("button", button, icon("more")));
}

/** @param {string} handle */
export const userPath = (handle) => /** @type {const} */ (`/v1/users/${encodeURIComponent(handle)}`);

/** @param {FoundUser} user */
export const isOfDirectory = ({ details }) => (details?.source ?? "admin") !== "admin";

/** @param {string} [source] */
export const managerOf = (source = "admin") =>
  source === "admin" ? t("Admins") : h("span", { class: "row" }, icon("company", "s"), t("Directory|of a company"));

/** @param {{ label: string, columns: Child[], children?: Child }} props */
export const AdminTable = ({ label, columns, children }) =>
  h(
    "table",
    { class: "admin-table", "aria-label": label },
    h("thead", null, h("tr", null, columns)),
    h("tbody", null, children),
  );

/** Says what the tab's main action does. @param {{ icon: IconName, title: string, text: string, children?: Child }} props */
export const Lead = ({ icon: name, title, text, children }) =>
  h(
    "section",
    { class: "admin-lead" },
    h("span", { class: "tile" }, icon(name)),
    h("div", { class: "grow" }, h("h2", null, title), h("p", { class: "meta" }, text)),
    children,
  );

/**
 * The `save` of a choice that cannot be stored without a text, and so must not stand on the screen without it.
 * @param {{ title: string, text: string, action: string, testid: string }} question
 * @param {Parameters<typeof Field>[0]} field @param {(text: string) => Promise<unknown>} save
 */
export async function askForText({ title, text, action, testid }, field, save) {
  /** @type {Promise<unknown>} */
  let saving = Promise.resolve(CANCELLED);
  await openDialog({ title, class: "narrow" }, (close) => {
    const send = (/** @type {Record<string, string>} */ fields) => saving = save(fields[field.name]).then(close);
    return h(Form, { testid, action, cancel: close, send }, h("p", { class: "muted" }, text), h(Field, field));
  }).closed;
  return saving;
}

/** A row of a list `admin-endings`. @param {IconName} sign @param {string} title @param {string} text */
export const ending = (sign, title, text) =>
  h("li", null, icon(sign), h("div", null, h("b", null, title), h("p", { class: "meta" }, text)));

/** @param {Invitation} invitation @param {boolean} [isReset] @param {Child} [below] */
export function showLink({ handle, link, mailed, mail_error }, isReset, below) {
  const error = mail_error ? `${t("No email was sent: {reason}.", { reason: mail_error })} ` : "";
  const next = mailed
    ? t("An email with this link is on its way to {name}.", { name: nameOf(handle) })
    : t("Send this link to {name}.", { name: nameOf(handle) });
  const label = `${error}${next} ${t("It works once, within a week. You cannot see it again.")}`;
  showSecret({ title: isReset ? t("Password link") : t("Invitation link"), label, secret: link ?? null, below });
}
