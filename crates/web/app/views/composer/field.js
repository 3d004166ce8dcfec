// The text field of the composer and of the editor: the rules of Enter, format keys, paste, and suggestions.

import { h } from "../../lib/dom.js";
import { useId, useLayoutEffect } from "../../lib/hooks.js";
import { enterKey } from "../../store/preferences.js";
import { escape, isInCodeBlock } from "../../text/escape.js";
import { apply } from "./apply.js";
import { continueList } from "./format.js";
import { formatOf } from "./formats.js";
import { pasted } from "./paste.js";
import { Suggestions, useSuggestions } from "./suggestions.js";

/** @import { FieldRef } from "./formats.js" */

const CHARACTERS_MAX = 40_000;

export const isTouch = () => matchMedia("(pointer: coarse)").matches;

/** The sentence for a text above the server's limit, else "". @param {string} text */
export function lengthProblem(text) {
  const sent = escape(text);
  const excess = sent.length > CHARACTERS_MAX ? [...sent].length - CHARACTERS_MAX : 0;
  return excess > 0 ? `A message has at most 40,000 characters. Remove ${excess.toLocaleString("en")}.` : "";
}

/** @param {HTMLTextAreaElement} field */
const isInCode = (field) => isInCodeBlock(field.value.slice(0, field.selectionStart));

/** @param {KeyboardEvent} event @param {HTMLTextAreaElement} field @param {() => void} submit */
function enter(event, field, submit) {
  const addsLine = event.shiftKey || isTouch() || isInCode(field) || enterKey.value === "adds";
  if (!addsLine || event.ctrlKey || event.metaKey) {
    event.preventDefault();
    return submit();
  }
  const edit = isInCode(field) ? undefined : continueList(field);
  if (!edit) return;
  event.preventDefault();
  apply(field, edit);
}

/** @param {ClipboardEvent} event @param {HTMLTextAreaElement} field */
function paste(event, field) {
  const { value, selectionStart: from, selectionEnd: to } = field;
  const [plain, html] = ["plain", "html"].map((kind) => event.clipboardData?.getData(`text/${kind}`) ?? "");
  const text = isInCode(field) ? undefined : pasted(plain, html, value.slice(from, to));
  if (!text) return;
  event.preventDefault();
  apply(field, { from, to, text });
}

/** For browsers without `field-sizing`. @param {HTMLTextAreaElement | null} field */
function fit(field) {
  if (!field || CSS.supports("field-sizing", "content")) return;
  const box = /** @type {HTMLElement} */ (field.parentElement);
  // The box keeps its height meanwhile, or the messages above it would lose their scroll position.
  box.style.minHeight = `${box.offsetHeight}px`;
  field.style.height = "auto";
  field.style.height = `${field.scrollHeight}px`;
  box.style.minHeight = "";
}

/**
 * @param {object} props
 * @param {FieldRef} props.field
 * @param {string} props.channel
 * @param {string} props.label
 * @param {string} props.value
 * @param {Record<string, unknown>} props.attributes Of the `textarea`.
 * @param {boolean} [props.hasCommands]
 * @param {(text: string) => void} props.onText
 * @param {() => void} props.onSubmit
 * @param {(event: KeyboardEvent) => void} [props.onKey] Gets the keys that the field does not use.
 * @param {(event: ClipboardEvent) => void} [props.onPaste] Comes first, and may prevent the default.
 */
export function TextField({ field, channel, label, value, attributes, hasCommands, onText, onSubmit, onKey, onPaste }) {
  const id = useId();
  const list = useSuggestions(field, channel, hasCommands);
  useLayoutEffect(() => {
    fit(field.current);
    if (!value) list.close();
  }, [value]);
  // A command stays in the field after Enter.
  const submit = () => {
    list.close();
    onSubmit();
  };
  const onkeydown = (/** @type {KeyboardEvent} */ event) => {
    // Safari ends the composition of an input method before it reports the key.
    if (event.isComposing || event.keyCode === 229 || !field.current) return event.stopPropagation();
    const format = formatOf(event);
    if (format) apply(field.current, format.edit(field.current));
    else if (!list.press(event)) return event.key === "Enter" ? enter(event, field.current, submit) : onKey?.(event);
    event.preventDefault();
    event.stopPropagation();
  };
  const textarea = h("textarea", {
    ...attributes,
    ref: field,
    value,
    rows: 1,
    dir: "auto",
    "aria-label": label,
    "aria-autocomplete": "list",
    "aria-controls": id,
    "aria-activedescendant": list.marked < 0 ? undefined : `${id}-${list.marked}`,
    onkeydown,
    onblur: list.close,
    onclick: list.close,
    oninput: (/** @type {any} */ event) => {
      onText(event.target.value);
      list.follow();
    },
    onpaste: (/** @type {ClipboardEvent} */ event) => {
      onPaste?.(event);
      if (!event.defaultPrevented && field.current) paste(event, field.current);
    },
  });
  // HTML allows no other role on a `textarea`, so the combobox is the element around it.
  const combobox = { role: "combobox", "aria-label": label, "aria-expanded": list.choices.length > 0 };
  return [h("div", { class: "typed", ...combobox, "aria-controls": id }, textarea), h(Suggestions, { id, list })];
}
