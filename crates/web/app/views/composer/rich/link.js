// The dialog that adds, changes or removes the link at the caret of the formatted field.

import { h } from "../../../lib/dom.js";
import { t } from "../../../lib/language.js";
import { markupIn } from "../../../text/guards.js";
import { labelledLinkAt } from "../../../text/links.js";
import { openDialog } from "../../ui/dialog.js";
import { Field, Form } from "../../ui/form.js";
import { apply } from "../apply.js";
import { labelled } from "../paste/markup.js";
/** @import { Field as TextField } from "../formats.js" */

/** The link around the selection, or else the selection. @param {TextField} field */
function linkAt({ value, selectionStart, selectionEnd }) {
  const offset = value.slice(0, selectionStart).lastIndexOf("\n") + 1;
  const [line] = value.slice(offset).split("\n", 1);
  for (const { start, end } of markupIn(line)) {
    const found = offset + start <= selectionStart && selectionEnd <= offset + end && line[start] === "[" &&
      labelledLinkAt(line, start);
    if (found) return { from: offset + start, to: offset + end, label: found.label, address: found.link };
  }
  const selected = value.slice(selectionStart, selectionEnd);
  const isAddress = /^https?:\/\/\S+$/.test(selected);
  return {
    from: selectionStart,
    to: selectionEnd,
    label: isAddress ? "" : selected,
    address: isAddress ? selected : "",
  };
}

/** @param {string} typed */
function addressOf(typed) {
  if (/^[^\s/:@]+@[^\s/]+$/.test(typed)) return `mailto:${typed}`;
  const address = /^[a-z][a-z\d+-]*:(?!\d)/i.test(typed) ? typed : `https://${typed}`;
  if (/^(https?:\/\/|mailto:|tel:)[^\s<>]+$/i.test(address)) return address;
  throw new Error(t("Enter a URL or an email address, without spaces."));
}

/** @param {TextField} field */
export async function editLink(field) {
  const { from, to, label, address } = linkAt(field);
  const { selectionStart, selectionEnd } = field;
  /** @type {string | undefined} */
  let text;
  await openDialog({ title: address ? t("Edit link") : t("Add link"), testid: "link", class: "narrow" }, (close) => {
    const send = (/** @type {Record<string, string>} */ given) => {
      const link = given.address.trim() && addressOf(given.address.trim());
      text = link && given.label.trim() ? labelled(given.label, link) : link || given.label;
      return Promise.resolve(close());
    };
    const hint = address && t("An empty address removes the link.");
    return h(
      Form,
      { action: t("Save"), send, cancel: close },
      h(Field, { label: t("Text"), name: "label", value: label }),
      h(Field, {
        label: t("URL|of a link"),
        name: "address",
        value: address,
        inputmode: "url",
        autofocus: Boolean(label),
        hint,
      }),
    );
  }).closed;
  field.setSelectionRange(selectionStart, selectionEnd);
  if (text) apply(field, { from, to, text });
}
