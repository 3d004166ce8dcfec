// Offers to turn a long paste into a code block or a file. The offer stays while the draft has the pasted text.

import { h } from "../../lib/dom.js";
import { useRef } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { isInCodeBlock } from "../../text/escape.js";
import { fenceFor } from "../../text/guards.js";
import { attach } from "../files/drafts.js";
import { apply } from "./apply.js";
import { lengthError } from "./field.js";
/** @import { Place } from "../../store/drafts.js" */
/** @import { FieldRef } from "./formats.js" */

/** `inserted` is the markup that the paste has become. @typedef {{ plain: string, before: string, after: string, old: string, inserted?: string }} Paste */

const LINES_MIN = 15;
const LENGTH_MIN = 3_000;

/** @param {string} plain */
const isLong = (plain) => plain.length >= LENGTH_MIN || plain.split("\n", LINES_MIN).length === LINES_MIN;

/** A code block on lines of its own, or nothing if it cannot hold this text. @param {string} plain @param {string} before @param {string} after */
function asCode(plain, before, after) {
  const fence = fenceFor(plain);
  if (plain.includes("````") || isInCodeBlock(before)) return "";
  return `${/[^\n]$/.test(before) ? "\n" : ""}${fence}\n${plain.trimEnd()}\n${fence}${
    after.startsWith("\n") ? "" : "\n"
  }`;
}

/** @param {Place} place @param {FieldRef} field @param {string} text the draft */
export function useLongPaste(place, field, text) {
  const last = useRef(/** @type {Paste | null} */ (null));
  /** Call it before the field takes the paste. @param {ClipboardEvent} event */
  const notePaste = ({ clipboardData, defaultPrevented }) => {
    const plain = clipboardData?.getData("text/plain").replace(/\r\n?/g, "\n") ?? "";
    if (defaultPrevented || !field.current || !isLong(plain)) return;
    const { value, selectionStart, selectionEnd } = field.current;
    last.current = { plain, old: value, before: value.slice(0, selectionStart), after: value.slice(selectionEnd) };
  };

  const paste = last.current;
  if (paste && paste.inserted === undefined && text !== paste.old) {
    const isBetween = text.startsWith(paste.before) && text.endsWith(paste.after);
    paste.inserted = isBetween ? text.slice(paste.before.length, text.length - paste.after.length) : "";
  }
  const from = paste?.inserted ? text.indexOf(paste.inserted) : -1;
  if (!paste?.inserted || from < 0) return { notePaste, offer: null };

  const to = from + paste.inserted.length;
  const replace = (/** @type {string} */ next) => {
    last.current = null;
    apply(field.current, { from, to, text: next });
  };
  const toFile = () => {
    attach(place, [new File([paste.plain], "pasted.txt", { type: "text/plain" })]);
    replace("");
  };
  const code = !paste.inserted.trimStart().startsWith("```") &&
    asCode(paste.plain, text.slice(0, from), text.slice(to));
  const button = (/** @type {string} */ label, /** @type {() => void} */ onClick) =>
    h("button", { type: "button", class: "button s", onClick }, label);
  const offer = h(
    "div",
    { class: "long-paste", "data-testid": "long-paste" },
    h("span", { class: "meta grow", role: "status" }, t("You have pasted a long text.")),
    code && !lengthError(code) && button(t("Format as code"), () => replace(code)),
    button(t("Send as a file"), toFile),
  );
  return { notePaste, offer };
}
