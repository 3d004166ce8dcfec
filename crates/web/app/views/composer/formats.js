// The formats that the composer offers, with their buttons and keys. The keys are Slack's.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { apply } from "./apply.js";
import { codeBlock, link, markLines, wrap } from "./format.js";

/** @import { IconName } from "../../lib/icons.js" */
/** @import { Edit } from "./format.js" */
/**
 * `keys` come after Ctrl. The formatted field sets a `mark` instead of the `edit`.
 * @typedef {{ label: string, icon: IconName, keys?: string, mark?: string, edit: (field: Field) => Edit }} Format
 */
/**
 * The plain field, or the formatted one. That has `rich`, and a `textarea`'s value and selection.
 * @typedef {HTMLTextAreaElement & { rich?: { edit: (edit: Edit) => void, format: (format: Format) => boolean,
 *   has: (mark: string) => boolean } }} Field
 */
/** @typedef {{ current: Field | null }} FieldRef */

/** On a Mac, Ctrl+B moves the caret. */
const IS_MAC = /Mac|iPhone|iPad/.test(navigator.userAgent);

/** @type {Format[]} */
export const FORMATS = [
  { label: "Bold", icon: "bold", keys: "B", mark: "bold", edit: (field) => wrap(field, "*") },
  { label: "Italic", icon: "italic", keys: "I", mark: "italic", edit: (field) => wrap(field, "_") },
  { label: "Strikethrough", icon: "strike", keys: "Shift+X", mark: "struck", edit: (field) => wrap(field, "~") },
  { label: "Link", icon: "link", keys: "Shift+U", edit: link },
  { label: "Numbered list", icon: "numbers", keys: "Shift+7", edit: (field) => markLines(field, "numbers") },
  { label: "Bulleted list", icon: "list", keys: "Shift+8", edit: (field) => markLines(field, "bullets") },
  { label: "Blockquote", icon: "quote", keys: "Shift+9", edit: (field) => markLines(field, "quote") },
  { label: "Code", icon: "code", keys: "Shift+C", mark: "code", edit: (field) => wrap(field, "`") },
  { label: "Code block", icon: "block", edit: codeBlock },
];

/** @param {Field | null} field @param {Format} format */
export function applyFormat(field, format) {
  if (field && !field.readOnly && !field.rich?.format(format)) apply(field, format.edit(field));
}

/** @param {KeyboardEvent} event */
export function formatOf(event) {
  if (!(IS_MAC ? event.metaKey : event.ctrlKey) || event.altKey) return undefined;
  const key = event.code.match(/^Digit(\d)$/)?.[1] ?? event.key.toUpperCase();
  return FORMATS.find(({ keys }) => keys === (event.shiftKey ? `Shift+${key}` : key));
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

/** @param {{ field: FieldRef }} props */
export function Formats({ field }) {
  const button = (/** @type {Format} */ format) => {
    const { label, icon, keys, mark } = format;
    const title = keys ? `${label} (${IS_MAC ? "⌘" : "Ctrl"}+${keys})` : label;
    return tool(label, icon, () => applyFormat(field.current, format), {
      title,
      "aria-pressed": mark && field.current?.rich?.has(mark),
    });
  };
  return h("div", { class: "formats", role: "group", "aria-label": "Formats" }, FORMATS.map(button));
}
