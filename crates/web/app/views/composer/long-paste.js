// Offers to turn a long paste into a code block or a file. The offer stays while the draft has the pasted text.

import { h } from "../../lib/dom.js";
import { useRef } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { isInCodeBlock } from "../../text/escape.js";
import { attach } from "../files/drafts.js";
import { apply } from "./apply.js";
import { lengthError } from "./field.js";
import { replaceWithCode } from "./format.js";
/** @import { Place } from "../../store/drafts.js" */
/** @import { FieldRef } from "./formats.js" */

/** `inserted` is the markup that the paste has become. @typedef {{ plain: string, fitsCode: boolean, before: string, after: string, old: string, inserted?: string }} Paste */

const LINES_MIN = 15;
const LENGTH_MIN = 3_000;

/** @param {string} plain */
const isLong = (plain) => plain.length >= LENGTH_MIN || plain.split("\n", LINES_MIN).length === LINES_MIN;

/** @param {Place} place @param {FieldRef} field @param {string} text the draft */
export function useLongPaste(place, field, text) {
  const last = useRef(/** @type {Paste | null} */ (null));
  /** Call it before the field takes the paste. @param {ClipboardEvent} event */
  const notePaste = ({ clipboardData, defaultPrevented }) => {
    const plain = clipboardData?.getData("text/plain").replace(/\r\n?/g, "\n") ?? "";
    if (defaultPrevented || !field.current || !isLong(plain)) return;
    const { value, selectionStart, selectionEnd } = field.current;
    const before = value.slice(0, selectionStart);
    // No fence can hold four backticks.
    const fitsCode = !plain.includes("````") && !isInCodeBlock(before) && !lengthError(plain);
    last.current = { plain, fitsCode, old: value, before, after: value.slice(selectionEnd) };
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
  const toCode = () => {
    const block = replaceWithCode({ value: text, selectionStart: from, selectionEnd: to }, paste.plain.trimEnd());
    replace(to === text.length ? `${block.text}\n` : block.text);
  };
  const mayBeCode = paste.fitsCode && !paste.inserted.trimStart().startsWith("```");
  const button = (/** @type {string} */ label, /** @type {() => void} */ onClick) =>
    h("button", { type: "button", class: "button s", onClick }, label);
  const offer = h(
    "div",
    { class: "long-paste", "data-testid": "long-paste" },
    h("span", { class: "meta grow", role: "status" }, t("You have pasted a long text.")),
    mayBeCode && button(t("Format as code"), toCode),
    button(t("Send as a file"), toFile),
  );
  return { notePaste, offer };
}
