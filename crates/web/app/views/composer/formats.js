// The formats that the composer offers, with their buttons and keys. The keys are Slack's.

import { COMMAND, IS_MAC } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { apply } from "./apply.js";
import { codeBlock, link, markLines, wrap } from "./format.js";

/** @import { IconName } from "../../lib/icons.js" */
/** @import { Edit } from "./format.js" */
/**
 * `keys` come after Ctrl, with ⇧ for Shift. The formatted field sets a `mark` instead of the `edit`.
 * @typedef {{ label: string, icon: IconName, keys?: string, mark?: string, edit: (field: Field) => Edit }} Format
 */
/**
 * The plain field, or the formatted one. That has `rich`, and a `textarea`'s value and selection.
 * @typedef {HTMLTextAreaElement & { rich?: { edit: (edit: Edit) => void, format: (format: Format) => boolean,
 *   has: (mark: string) => boolean } }} Field
 */
/** @typedef {{ current: Field | null }} FieldRef */

/** @type {Format[]} */
const FORMATS = [
  { label: t("Bold"), icon: "bold", keys: "B", mark: "bold", edit: (field) => wrap(field, "*") },
  { label: t("Italic"), icon: "italic", keys: "I", mark: "italic", edit: (field) => wrap(field, "_") },
  { label: t("Strikethrough"), icon: "strike", keys: "⇧X", mark: "struck", edit: (field) => wrap(field, "~") },
  { label: t("Link|noun"), icon: "link", keys: "⇧U", edit: link },
  { label: t("Numbered list"), icon: "numbers", keys: "⇧7", edit: (field) => markLines(field, "numbers") },
  { label: t("Bulleted list"), icon: "list", keys: "⇧8", edit: (field) => markLines(field, "bullets") },
  { label: t("Blockquote"), icon: "quote", keys: "⇧9", edit: (field) => markLines(field, "quote") },
  { label: t("Code"), icon: "code", keys: "⇧C", mark: "code", edit: (field) => wrap(field, "`") },
  { label: t("Code block"), icon: "block", edit: codeBlock },
];

/** @param {Field | null} field @param {Format} format */
export function applyFormat(field, format) {
  if (field && !field.readOnly && !field.rich?.format(format)) apply(field, format.edit(field));
}

/** @param {KeyboardEvent} event */
export function formatOf(event) {
  // On a Mac, Ctrl+B moves the caret.
  if (!(IS_MAC ? event.metaKey : event.ctrlKey) || event.altKey) return undefined;
  const key = event.code.match(/^Digit(\d)$/)?.[1] ?? event.key.toUpperCase();
  return FORMATS.find(({ keys }) => keys === (event.shiftKey ? `⇧${key}` : key));
}

/**
 * A button with an icon. A press leaves the focus in the text, so a phone keeps its keyboard.
 * @param {string} label
 * @param {IconName} name
 * @param {(event: any) => unknown} onclick
 * @param {Record<string, unknown>} [more]
 */
export function tool(label, name, onclick, more) {
  const onmousedown = (/** @type {Event} */ event) => event.preventDefault();
  const marks = { type: "button", class: "tool", title: label, "aria-label": label };
  return h("button", { ...marks, onclick, onmousedown, ...more }, icon(name));
}

/** Keyboards name these keys differently by language. @param {string} keys */
const showKeys = (keys) => `${COMMAND}+${keys.replace("⇧", `${t("Shift|key")}+`)}`;

/** @param {{ field: FieldRef }} props */
export function Formats({ field }) {
  const button = (/** @type {Format} */ format) => {
    const { label, icon, keys, mark } = format;
    const title = keys ? `${label} (${showKeys(keys)})` : label;
    return tool(label, icon, () => applyFormat(field.current, format), {
      title,
      "aria-pressed": mark && field.current?.rich?.has(mark),
    });
  };
  return h("div", { class: "formats", role: "group", "aria-label": t("Formats") }, FORMATS.map(button));
}
