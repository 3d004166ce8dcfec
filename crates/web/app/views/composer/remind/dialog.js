// The form for a reminder, which needs no sentence.

import { h } from "../../../lib/dom.js";
import { t } from "../../../lib/language.js";
import { labelOf } from "../../../store/channels.js";
import { TimeFields, timeIn } from "../../times/times.js";
import { showRepeat } from "../../times/when.js";
import { openDialog } from "../../ui/dialog.js";
import { Check, Field, Form } from "../../ui/form.js";
import { useTyped } from "../../ui/typed.js";
import { weekdayOf, WORKDAYS } from "./series.js";
import { setReminder } from "./set.js";
/** @import { Rule } from "../../../store/later.js" */

/** @type {(Rule | undefined)[]} */
const RULES = [
  undefined,
  { every: "day" },
  { every: "week", weekdays: WORKDAYS },
  { every: "week" },
  { every: "week", interval: 2 },
  { every: "month" },
  { every: "year" },
];

const repeatField = () =>
  h(
    "label",
    { class: "field" },
    h("span", { class: "label" }, t("Repeat|a reminder")),
    h(
      "select",
      { class: "input", name: "rule" },
      RULES.map((rule, index) => h("option", { value: String(index) }, rule ? showRepeat(rule) : t("Never"))),
    ),
  );

/** @param {{ channel: string, close: () => void }} props */
function NewReminder({ channel, close }) {
  const [text, setText, forget] = useTyped("reminder");

  const send = async (/** @type {Record<string, string>} */ fields) => {
    const at = timeIn(fields);
    const repeat = RULES[Number(fields.rule)];
    if (repeat?.weekdays?.includes(weekdayOf(at)) === false) {
      throw new Error(t("Choose a first day from Monday to Friday."));
    }
    if (!await setReminder({ text: text.trim(), at, repeat, channel: fields.shared ? channel : undefined })) return;

    forget();
    close();
  };
  const onInput = (/** @type {any} */ event) => setText(event.target.value);

  return h(
    Form,
    { action: t("Set the reminder"), send, cancel: close, disabled: !text.trim() },
    h(Field, { label: t("Text"), name: "text", value: text, onInput, autofocus: true, "data-kept": true }),
    h(TimeFields, null),
    repeatField(),
    channel !== "" &&
      h(Check, {
        name: "shared",
        label: t("Remind {name}", { name: labelOf(channel) }),
        hint: t("It is posted there in your name. Otherwise only you get it."),
      }),
  );
}

/** @param {string} channel the open conversation, or "" */
export const askForReminder = (channel) =>
  openDialog(
    { title: t("Set a reminder"), testid: "new-reminder", class: "narrow" },
    (close) => h(NewReminder, { channel, close }),
  );
