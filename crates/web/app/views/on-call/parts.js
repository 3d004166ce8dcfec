// Small parts that the screens of on-call share.

import { get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { locale, t } from "../../lib/language.js";
import { showClock } from "../../lib/time.js";
import { confirmed } from "../ui/dialog.js";
import { Loading } from "../ui/loading.js";
import { openMenu } from "../ui/menu.js";
import { More, usePages } from "../ui/pages.js";
/** @import { KnownPath } from "../../api/routes.js" */
/** @import { Shift } from "../../api/types.js" */
/** @import { Child, Props } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Item } from "../ui/menu.js" */

/** A state in a few words. @param {IconName} sign @param {Child} text @param {"good" | "warn"} [tone] */
export const said = (sign, text, tone) =>
  h("span", { class: "on-call-state", "data-tone": tone }, icon(sign), h("span", null, text));

/** @param {Child} content @param {(anchor: HTMLElement) => unknown} run @param {Props} [props] */
export const button = (content, run, props) =>
  h("button", {
    type: "button",
    class: "button",
    onClick: (/** @type {any} */ event) => run(event.currentTarget),
    ...props,
  }, content);

/** @param {string} text @param {(anchor: HTMLElement) => unknown} run */
export const addButton = (text, run) => button([icon("plus", "s"), text], run, { class: "on-call-add" });

/** @param {string} name @param {Item[]} items */
export function actionsButton(name, items) {
  const label = t("Actions for {name}", { name });
  return button(icon("more"), (anchor) => openMenu(anchor, { label, items, align: "end" }), {
    class: "tool",
    "aria-label": label,
    "aria-haspopup": "menu",
  });
}

/** @param {string} name @param {string} text the consequence */
export const mayRemove = (name, text) =>
  confirmed({ title: t("Remove {name}?", { name }), text, action: t("Remove"), danger: true, isCautious: true });

/** @param {{ title: string, text?: string, action?: Child }} head @param {...Child} children */
export const teamSection = ({ title, text, action }, ...children) =>
  h(
    "section",
    { class: "setting" },
    h("div", null, h("h2", null, title), text && h("p", { class: "meta" }, text), action),
    h("div", null, children),
  );

/**
 * The main finding of a screen.
 * @param {{ isGood: boolean, title: string, text: Child }} finding @param {Child} action
 */
export const verdict = ({ isGood, title, text }, action) =>
  h(
    "div",
    { class: "on-call-verdict", "data-tone": isGood ? "good" : "warn" },
    h("span", { class: "tile" }, icon(isGood ? "check" : "ring")),
    h("div", { class: "grow", role: "status" }, h("h2", null, title), h("p", { class: "muted" }, text)),
    action,
  );

/**
 * `chosen` is only the first value.
 * @param {{ label: string, name: string, chosen?: string } & Props} field @param {string[][]} options each with its value and its text
 */
export const selectField = ({ label, chosen, ...select }, options) =>
  h("label", { class: "field" }, h("span", { class: "label" }, label), h(Select, { chosen, select, options }));

/** @param {{ chosen?: string, select: Props, options: string[][] }} props */
function Select({ chosen, select, options }) {
  const [value, setValue] = useState(chosen);
  const onChange = (/** @type {any} */ event) => setValue(event.target.value);
  return h(
    "select",
    { class: "input", value, onChange, ...select },
    options.map(([value, text]) => h("option", { key: value, value }, text)),
  );
}

export const loadingNote = () => h(Loading, {});

/** Reads one response, and keeps it during a reload. @template {string} Path @param {KnownPath<"GET", Path>} path */
export function useResponse(path) {
  const list = usePages(path, async (_, signal) => ({ items: [await get(path, { signal })] }));
  return { response: list.items.at(0), reload: list.reload, note: h(More, { list }) };
}

/** "Mon, March 8, 9:00 AM to Mon, March 15, 9:00 AM", in the browser's time zone. @param {Shift} shift */
export function showShift({ from, until }) {
  const show = (/** @type {string} */ at) =>
    t("{day}, {time}", {
      day: new Date(at).toLocaleDateString(locale, { weekday: "short", day: "numeric", month: "short" }),
      time: showClock(at),
    });
  return t("{from} to {until}", { from: show(from), until: show(until) });
}
