// Draws an app's buttons and `input` blocks, and chooses the component for each other control.

import { h } from "../../../lib/dom.js";
import { useId } from "../../../lib/hooks.js";
import { icon } from "../../../lib/icons.js";
import { t } from "../../../lib/language.js";
import { plain } from "../blocks.js";
import { listOf } from "../extras.js";
import { addressOf, stringOf } from "../markup.js";
import { hostWarning } from "../../text/link.js";
import { ErrorNote } from "../../ui/form.js";
import { openMenu } from "../../ui/menu.js";
import { Choices, Moment, sendsOn, TextInput, zoneNote } from "./fields.js";
import { Select } from "./select.js";
import { keyOf, nounOf } from "./values.js";
/** @import { Component } from "../../../lib/dom.js" */
/** @import { ControlProps } from "./surface.js" */

/** @param {any} face a button or an option */
const labelOf = ({ text, url }) => (plain(text) || t("Button")) + hostWarning(plain(text), addressOf(url));

/** `face` is one of the two buttons of a `feedback_buttons`. @param {ControlProps & { face?: any }} props */
function Button({ part, surface, face }) {
  const shown = face ?? part.element;
  const href = addressOf(shown.url);
  const common = {
    class: `button s ${shown.style === "primary" ? "primary" : shown.style === "danger" ? "risky" : ""}`,
    title: href || stringOf(shown.accessibility_label) || null,
  };
  const words = h("span", { class: "cut" }, labelOf(shown));
  if (href && !shown.confirm) {
    return h(
      "a",
      { ...common, href, target: "_blank", rel: "noopener noreferrer", onClick: () => surface.notify(part) },
      words,
    );
  }
  // A fast app has responded before the second half of a double click.
  const onClick = (/** @type {MouseEvent} */ { detail }) =>
    detail > 1 || surface.press(part, face && { value: face.value }, href);
  return h("button", { ...common, type: "button", "aria-busy": surface.busy.get(keyOf(part)), onClick }, words);
}

/** @param {ControlProps} props */
function Feedback(props) {
  const { positive_button, negative_button } = props.part.element;
  return listOf([positive_button, negative_button]).map((face) => h(Button, { ...props, face }));
}

/** @param {ControlProps} props */
function Overflow({ part, surface }) {
  const label = t("More options");
  const item = (/** @type {any} */ option) => (
    { label: labelOf(option), run: () => surface.press(part, { selected_option: option }, addressOf(option.url)) }
  );
  const onClick = (/** @type {any} */ event) =>
    openMenu(event.currentTarget, { label, class: "app-menu", items: listOf(part.element.options).map(item) });
  const marks = { "aria-label": label, "aria-haspopup": "dialog", "aria-busy": surface.busy.get(keyOf(part)) };
  return h("button", { ...marks, type: "button", class: "button s", onClick }, icon("more"));
}

const Unknown = () => h("span", { class: "meta" }, t("This control cannot be shown."));

/** @type {Map<unknown, Component<ControlProps>>} */
const CONTROLS = new Map(Object.entries({
  button: Button,
  icon_button: Button,
  feedback_buttons: Feedback,
  overflow: Overflow,
  checkboxes: Choices,
  radio_buttons: Choices,
  datepicker: Moment,
  timepicker: Moment,
  datetimepicker: Moment,
}));

/** @param {ControlProps} props */
export function Control(props) {
  const { element } = props.part;
  const noun = nounOf(element);
  const Drawn = CONTROLS.get(element.type) ?? (noun === "value" ? TextInput : noun ? Select : Unknown);
  const marks = { "data-action": stringOf(element.action_id), "data-first": element.focus_on_load === true };
  return h("div", { ...marks, class: "app-control" }, h(Drawn, props));
}

/** @param {ControlProps} props */
export function InputBlock({ part, surface }) {
  const id = useId();
  const { block } = part;
  const error = surface.errors.get(block.block_id);
  const hints = [plain(block.hint), zoneNote(part), sendsOn(part, "on_enter_pressed") && t("Press Enter to send.")];
  const hint = hints.filter(Boolean).join(" ");
  const marks = {
    id,
    "aria-labelledby": `${id}-label`,
    "aria-describedby": error || hint ? `${id}-note` : null,
    "aria-invalid": Boolean(error) || null,
  };
  const optional = block.optional === true && h("span", { class: "meta" }, ` ${t("(optional)")}`);
  return h(
    "div",
    { class: "field", "data-block": stringOf(block.block_id) },
    h("label", { id: `${id}-label`, class: "label", for: id }, plain(block.label), optional),
    h(Control, { part, surface, marks }),
    error ? h(ErrorNote, { id: `${id}-note` }, error) : hint && h("p", { id: `${id}-note`, class: "meta" }, hint),
  );
}
