// Forms and their fields. A refusal stands beside its field, and the typed text stays.

import { ApiError, reasonOf } from "../../api/client.js";
import { copyByCommand } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useId, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { Table } from "../../lib/signal.js";
import { forClipboard } from "../../text/guards.js";
import { toast } from "./toast.js";
/** @import { Child, Props } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */

/** The refusals that fields show, by the id of the input. @type {Table<string>} */
const refusals = new Table();

/** @param {{ id?: string, children?: Child }} props */
export const ErrorNote = ({ id, children }) =>
  h("p", { id, class: "error-note", role: "alert" }, icon("warning"), children);

/**
 * The input that an error is about: the one that `blame` or the server names, else the only one.
 * @param {HTMLFormElement} form @param {any} error @param {Record<string, string>} blame
 */
function inputAtFault(form, error, blame) {
  const inputs = /** @type {HTMLInputElement[]} */ ([...form.querySelectorAll("input[data-field]:not([readonly])")]);
  const name = blame[error?.code] ?? error?.body?.field;
  const isOnly = inputs.length === 1 && !form.querySelector("textarea") && error?.status >= 400 && error.status < 500;
  return isOnly ? inputs[0] : inputs.find((input) => input.name === name);
}

/**
 * `send` fails by throwing, or by returning a refused response or null. `blame` maps error codes to names of fields.
 * @param {object} props
 * @param {Child} props.action
 * @param {(fields: Record<string, string>, form: HTMLFormElement) => Promise<any>} props.send
 * @param {string} [props.testid]
 * @param {string} [props.class]
 * @param {() => void} [props.cancel]
 * @param {string} [props.cancelLabel]
 * @param {Record<string, string>} [props.blame]
 * @param {boolean} [props.quiet] for one of several forms on a screen
 * @param {boolean} [props.large]
 * @param {boolean} [props.danger]
 * @param {boolean} [props.disabled]
 * @param {Child} [props.children]
 */
export function Form({ action, send, testid, class: classes, cancel, cancelLabel, blame = {}, children, ...button }) {
  const { quiet, large, danger, disabled } = button;
  const [isBusy, setBusy] = useState(false);
  const [refusal, setRefusal] = useState("");
  const submit = async (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    if (isBusy) return;
    const form = /** @type {HTMLFormElement} */ (event.currentTarget);
    setBusy(true);
    setRefusal("");
    for (const input of form.querySelectorAll("input")) refusals.delete(input.id);
    try {
      const response = await send(/** @type {any} */ (Object.fromEntries(new FormData(form))), form);
      if (response === null || response?.status >= 300) throw new ApiError(response);
    } catch (error) {
      const input = inputAtFault(form, error, blame);
      if (input) refusals.set(input.id, reasonOf(error));
      else setRefusal(reasonOf(error));
      input?.focus();
    }
    setBusy(false);
  };
  const look = ["button", !quiet && "primary", large && "l", danger && "danger"].filter(Boolean).join(" ");
  return h(
    "form",
    { class: classes ?? "fields", "data-testid": testid, onSubmit: submit },
    children,
    refusal && h(ErrorNote, null, refusal),
    h(
      "div",
      { class: "buttons" },
      cancel && h("button", { type: "button", class: "button", onClick: cancel }, cancelLabel ?? t("Cancel")),
      // A disabled button would lose the focus, so a busy one only ignores presses.
      h("button", { type: "submit", class: look, disabled, "aria-busy": isBusy }, action),
    ),
  );
}

/**
 * Further props go to the input. Without `onInput`, `value` is only the first value.
 * @param {{ label: string, name: string, hint?: Child, error?: string, icon?: IconName } & Props} props
 */
export function Field({ label, hint, error, icon: sign, type, value, onInput, ...input }) {
  const id = useId();
  const [isRevealed, setRevealed] = useState(false);
  const refusal = error || refusals.get(id);
  const reveal = {
    "aria-label": t("Show the password"),
    "aria-pressed": isRevealed,
    onClick: () => setRevealed(!isRevealed),
  };
  return h(
    "div",
    { class: "field" },
    h("label", { class: "label", for: id }, label),
    h(
      "div",
      { class: "input" },
      sign && icon(sign),
      h("input", {
        id,
        type: isRevealed ? "text" : type,
        autocomplete: "off",
        "data-field": true,
        "aria-invalid": Boolean(refusal),
        "aria-describedby": refusal || hint ? `${id}-note` : null,
        ...(onInput ? { value } : value === undefined ? {} : { defaultValue: value }),
        ...input,
        onInput: (/** @type {Event} */ event) => {
          refusals.delete(id);
          onInput?.(event);
        },
      }),
      type === "password" && h("button", { type: "button", class: "tool", ...reveal }, icon("eye")),
    ),
    refusal ? h(ErrorNote, { id: `${id}-note` }, refusal) : hint && h("p", { id: `${id}-note`, class: "meta" }, hint),
  );
}

/** A checkbox, or with `type` a radio button. @param {{ label: Child, hint?: Child } & Props} props */
export const Check = ({ label, hint, ...input }) =>
  h(
    "label",
    { class: "check" },
    h("input", { type: "checkbox", ...input }),
    h("span", null, label, hint && h("span", { class: "meta" }, hint)),
  );

/** The field that narrows a list. @param {{ label: string, value: string, onInput: (text: string) => void } & Props} props */
export const Filter = ({ label, value, onInput, class: classes = "", ...input }) =>
  h(
    "label",
    { class: `input ${classes}` },
    icon("search"),
    h("input", {
      type: "search",
      "aria-label": label,
      placeholder: label,
      autocomplete: "off",
      maxlength: 80,
      value,
      onInput: (/** @type {any} */ event) => onInput(event.target.value),
      ...input,
    }),
  );

/** Browsers have `navigator.clipboard` only with https:// and on this machine. @param {string} text */
export async function copy(text) {
  const plain = forClipboard(text);
  const fallback = () => copyByCommand(plain);
  const isCopied = await (navigator.clipboard?.writeText(plain).then(() => true, fallback) ?? fallback());
  toast(isCopied ? t("Copied") : t("Your browser does not allow copying. Select the text, and copy it."), {
    bad: !isCopied,
  });
}

/**
 * A link or a token that is shown once. The focus goes to the first one of a dialog.
 * @param {{ label: Child, secret: string, action?: string, isSecond?: boolean }} props
 */
export const Secret = ({ label, secret, action = t("Copy"), isSecond }) =>
  h(
    "div",
    { class: "field" },
    h("p", { role: "status" }, label),
    h(
      "div",
      { class: "secret" },
      h("code", { "data-testid": "secret" }, secret),
      h(
        "button",
        {
          type: "button",
          class: "button",
          autofocus: !isSecond,
          onClick: () => copy(secret),
        },
        icon("copy"),
        action,
      ),
    ),
  );
