// Changes the text of a field as typing would: with an `input` event, and as one step that Ctrl+Z takes back.

/** @import { Edit } from "./format.js" */
/** @import { Field } from "./formats.js" */

/** Chromium takes a long time for each line that the command inserts. */
const UNDOABLE_LINES_MAX = 200;

/** @param {Field | null | undefined} field @param {Edit} edit */
export function apply(field, { from, to, text, select }) {
  if (!field || field.readOnly) return;
  if (field.rich) return field.rich.edit({ from, to, text, select });
  field.focus();
  field.setSelectionRange(from, to);
  // `execCommand` is deprecated, but nothing else keeps the browser's history of changes.
  const isUndoable = document.activeElement === field && text.split("\n").length <= UNDOABLE_LINES_MAX;
  if (!isUndoable || !document.execCommand(text ? "insertText" : "delete", false, text)) {
    field.setRangeText(text, from, to, "end");
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }
  if (select) field.setSelectionRange(...select);
}
