// The text field of the composer and of the editor: the rules of Enter, format keys, paste, and suggestions.

import { isTouch } from "../../lib/device.js";
import { flush, h } from "../../lib/dom.js";
import { useId, useLayoutEffect, useRef } from "../../lib/hooks.js";
import { showNumber, t } from "../../lib/language.js";
import { lazy } from "../../lib/lazy.js";
import { signal } from "../../lib/signal.js";
import { enterKey, plainField } from "../../store/preferences.js";
import { escape, isInCodeBlock } from "../../text/escape.js";
import { forClipboard, withoutGuards } from "../../text/guards.js";
import { apply } from "./apply.js";
import { continueList } from "./format.js";
import { applyFormat, formatOf } from "./formats.js";
import { Suggestions, useSuggestions } from "./suggestions.js";

/** @import { Field, FieldRef } from "./formats.js" */
/** @typedef {{ onkeydown: (event: KeyboardEvent) => void, onpaste: (event: ClipboardEvent) => void, oninput: (text: string) => void }} Listeners */

const CHARACTERS_MAX = 40_000;

/** These modules load after the first paint. */
const pasteModule = lazy(() => import("./paste.js"));
const indentModule = lazy(() => import("./indent.js"));
const richModule = lazy(() => import("./rich/field.js"), "views/composer/rich/rich.css");
const isPainted = signal(false);
isPainted.subscribe(() => [pasteModule(), indentModule()]);

/** The server counts the invisible guards and the escapes, too. @param {string} text */
export function lengthError(text) {
  const sent = escape(text);
  if (sent.length <= CHARACTERS_MAX || [...sent].length <= CHARACTERS_MAX) return "";

  const count = [...withoutGuards(text)].length;
  const max = showNumber(CHARACTERS_MAX);
  return count > CHARACTERS_MAX
    ? t("This text has {length} characters. A message has at most {max}.", { length: showNumber(count), max })
    : t("With its formatting, this text is longer than the {max} characters of a message.", { max });
}

/** @param {Field} field */
const isInCode = (field) => isInCodeBlock(field.value.slice(0, field.selectionStart));

/** @param {KeyboardEvent} event @param {Field} field @param {() => void} submit */
function enter(event, field, submit) {
  const addsLine = event.shiftKey || isTouch() || isInCode(field) || enterKey.value === "adds";
  if (!addsLine || event.ctrlKey || event.metaKey) {
    event.preventDefault();
    return submit();
  }
  const edit = field.rich || isInCode(field) ? undefined : continueList(field);
  if (!edit) return;
  event.preventDefault();
  apply(field, edit);
}

/** Returns whether the key has moved an item of a list. @param {KeyboardEvent} event @param {Field} field */
function indent({ key, shiftKey, ctrlKey }, field) {
  const edit = key === "Tab" && !ctrlKey && !field.readOnly && !isInCode(field) &&
    indentModule()?.indentItem(field, shiftKey);
  if (edit) apply(field, edit);
  return Boolean(edit);
}

/** The formatted field pastes by itself. @param {ClipboardEvent} event @param {Field} field */
function paste(event, field) {
  const edit = !field.rich && pasteModule()?.pasted(field, event.clipboardData);
  if (!edit || edit.text === event.clipboardData?.getData("text/plain")) return;
  event.preventDefault();
  apply(field, edit);
}

/** @param {{ target: Field }} event */
const noteCopy = ({ target }) => void forClipboard(target.value.slice(target.selectionStart, target.selectionEnd));

/** For browsers without `field-sizing`. @param {Field | null} field */
function fit(field) {
  if (!field || field.rich || CSS.supports("field-sizing", "content")) return;
  const box = /** @type {HTMLElement} */ (field.parentElement);
  // The box keeps its height meanwhile, or the messages above it would lose their scroll position.
  box.style.minHeight = `${box.offsetHeight}px`;
  field.style.height = "auto";
  field.style.height = `${field.scrollHeight}px`;
  box.style.minHeight = "";
}

/**
 * The component of the formatted field, when it has loaded. It takes over the selection and the focus in one task,
 * so no key is lost. It waits for an input method, and for a phone's keyboard to close.
 * @param {FieldRef} field @param {() => void} onFocus
 */
function useRichField(field, onFocus) {
  const wanted = isPainted.value && !plainField.value ? richModule()?.RichField : undefined;
  const shown = useRef({ component: wanted, isComposing: false }).current;
  const hasFocus = document.activeElement === field.current;
  const old = wanted !== shown.component && !shown.isComposing && !(hasFocus && isTouch()) && field.current;
  const { selectionStart = 0, selectionEnd = 0 } = old || {};
  if (old) shown.component = wanted;
  useLayoutEffect(() => {
    if (!isPainted.peek()) requestAnimationFrame(() => setTimeout(() => isPainted.value = true));
    if (!old) return;
    field.current?.setSelectionRange(selectionStart, selectionEnd);
    if (!hasFocus) return;
    field.current?.focus({ preventScroll: true });
    onFocus();
  }, [shown.component]);
  return shown;
}

/**
 * @param {object} props
 * @param {FieldRef} props.field
 * @param {string} props.channel
 * @param {string} props.label
 * @param {string} props.value
 * @param {string} [props.draft] The key of a draft, whose undo history outlives the field.
 * @param {Record<string, unknown>} props.attributes As for a `textarea`.
 * @param {boolean} [props.hasCommands]
 * @param {(text: string) => void} props.onText
 * @param {() => void} props.onSubmit
 * @param {(event: KeyboardEvent) => void} [props.onKey] Gets the keys that the field does not use.
 * @param {(event: ClipboardEvent) => void} [props.onPaste] Comes first, and may prevent the default.
 */
export function TextField(
  { field, channel, label, value, draft, attributes, hasCommands, onText, onSubmit, onKey, onPaste },
) {
  const id = useId();
  const list = useSuggestions(field, channel, hasCommands);
  const shown = useRichField(field, list.follow);
  useLayoutEffect(() => {
    fit(field.current);
    if (!value) list.close();
  }, [value]);
  const newest = useRef(onSubmit);
  newest.current = onSubmit;
  const submit = () => {
    // A command stays in the field after Enter.
    list.close();
    // The formatted field may report its last characters only with Enter, and the last drawing lacks them.
    flush();
    newest.current();
  };
  const onkeydown = (/** @type {KeyboardEvent} */ event) => {
    // Safari ends the composition of an input method before it reports the key.
    if (event.isComposing || event.keyCode === 229 || !field.current) return event.stopPropagation();
    const format = formatOf(event);
    if (format) applyFormat(field.current, format);
    else if (!list.press(event) && !indent(event, field.current)) {
      return event.key === "Enter" ? enter(event, field.current, submit) : onKey?.(event);
    }
    event.preventDefault();
    event.stopPropagation();
  };
  /** @type {Listeners} */
  const listeners = {
    onkeydown,
    oninput(text) {
      onText(text);
      list.follow();
    },
    onpaste(event) {
      onPaste?.(event);
      if (!event.defaultPrevented && field.current) paste(event, field.current);
    },
  };
  const shared = {
    ...attributes,
    "aria-label": label,
    "aria-autocomplete": "list",
    "aria-controls": id,
    "aria-activedescendant": list.marked < 0 ? undefined : `${id}-${list.marked}`,
    onblur: list.close,
    onclick: list.close,
  };
  const rich = { field, value, draft, listeners, attributes: shared };
  const input = shown.component ? h(shown.component, rich) : h("textarea", {
    ...shared,
    ...listeners,
    ref: field,
    value,
    rows: 1,
    dir: "auto",
    oninput: (/** @type {any} */ event) => listeners.oninput(event.target.value),
    oncopy: noteCopy,
    oncut: noteCopy,
    oncompositionstart: () => shown.isComposing = true,
    oncompositionend: () => shown.isComposing = false,
  });
  // HTML allows no other role on a `textarea`, so the combobox is the element around it.
  const combobox = { role: "combobox", "aria-label": label, "aria-expanded": list.choices.length > 0 };
  return [h("div", { class: "typed", ...combobox, "aria-controls": id }, input), h(Suggestions, { id, list })];
}
