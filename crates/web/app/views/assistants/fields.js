// The fields that say what an assistant may do, where, and for how long. The consent screen and the settings share them.

import { dayOf } from "../../lib/days.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, rich, richPlural, t } from "../../lib/language.js";
import { showDate } from "../../lib/time.js";
import { Field } from "../ui/form.js";
import { ConversationPicker } from "./picker.js";
import { DAY_MS, DAYS_MAX, endOf } from "./terms.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { Choice } from "./terms.js" */

const DAYS = [1, 30, 90];

export const assistantAvatar = () => h("span", { class: "avatar app-icon", "aria-hidden": true }, icon("assistant"));

/** @param {string} legend @param {...Child} children */
const group = (legend, ...children) => h("fieldset", null, h("legend", { class: "label" }, legend), children);

/** @param {{ name: string, value: string, checked: boolean, onChange: () => void }} input @param {string} text @param {string} hint */
const option = (input, text, hint) =>
  h(
    "label",
    { class: "option choice" },
    h("input", { type: "radio", ...input }),
    h("span", { class: "grow" }, h("b", null, text), h("span", { class: "meta" }, hint)),
  );

/** @param {Choice} choice @param {(fields: Partial<Choice>) => void} set */
function duration(choice, set) {
  const chip = (/** @type {number | null} */ days, /** @type {Child} */ content) => {
    const onClick = () => set({ days, date: choice.date || dayOf(endOf(choice) || Date.now()) });
    return h("button", { type: "button", class: "chip", "aria-pressed": choice.days === days, onClick }, content);
  };
  const date = {
    label: t("Last day"),
    name: "ends_at",
    type: "date",
    value: choice.date,
    min: dayOf(Date.now()),
    max: dayOf(Date.now() + DAYS_MAX * DAY_MS),
    required: true,
    onInput: (/** @type {any} */ event) => set({ date: event.target.value }),
  };
  const chips = DAYS.map((days) =>
    chip(days, [choice.days === days && icon("check"), plural(days, "{count} day", "{count} days")])
  );
  return [
    h("div", { class: "chips" }, chips, chip(null, [icon("date"), t("Choose a date")])),
    !choice.days && h(Field, date),
  ];
}

/** @param {string} name @param {Choice} choice */
function rights(name, choice) {
  const { write, where, channels: { length } } = choice;
  const end = endOf(choice);
  const values = { assistant: h("bdi", null, name), date: end ? showDate(end) : "" };
  if (where === "public" && write) {
    return end
      ? rich("{assistant} may read and write in public channels until {date}", values)
      : rich("{assistant} may read and write in public channels", values);
  }
  if (where === "public") {
    return end
      ? rich("{assistant} may read public channels until {date}", values)
      : rich("{assistant} may read public channels", values);
  }
  if (where === "all" && write) {
    return end
      ? rich("{assistant} may read and write in all your conversations until {date}", values)
      : rich("{assistant} may read and write in all your conversations", values);
  }
  if (where === "all") {
    return end
      ? rich("{assistant} may read all your conversations until {date}", values)
      : rich("{assistant} may read all your conversations", values);
  }
  if (!length) return t("No conversation is chosen yet");
  if (write) {
    return end
      ? richPlural(
        length,
        "{assistant} may read and write in {count} conversation until {date}",
        "{assistant} may read and write in {count} conversations until {date}",
        values,
      )
      : richPlural(
        length,
        "{assistant} may read and write in {count} conversation",
        "{assistant} may read and write in {count} conversations",
        values,
      );
  }
  return end
    ? richPlural(
      length,
      "{assistant} may read {count} conversation until {date}",
      "{assistant} may read {count} conversations until {date}",
      values,
    )
    : richPlural(
      length,
      "{assistant} may read {count} conversation",
      "{assistant} may read {count} conversations",
      values,
    );
}

/** @param {string} name @param {Choice} choice */
function summary(name, choice) {
  return h(
    "p",
    { class: "offer", "data-testid": "terms-summary" },
    h("b", null, rights(name, choice)),
    choice.write
      ? t("It cannot change your settings or use Admin.")
      : t("It cannot write, change your settings, or use Admin."),
    " ",
    t("You can end this at any time in Settings."),
  );
}

/** Enter in a field must not give the access. @param {KeyboardEvent} event */
const onKeyDown = (event) =>
  event.key === "Enter" && event.target instanceof HTMLInputElement && event.preventDefault();

/** @param {{ name: string, choice: Choice, onChange: (choice: Choice) => void }} props */
export function TermsFields({ name, choice, onChange }) {
  const set = (/** @type {Partial<Choice>} */ fields) => onChange({ ...choice, ...fields });
  const may = (/** @type {boolean} */ write) => ({
    name: "may",
    value: write ? "write" : "read",
    checked: choice.write === write,
    onChange: () => set({ write }),
  });
  const where = (/** @type {Choice["where"]} */ value) => ({
    name: "where",
    value,
    checked: choice.where === value,
    onChange: () => set({ where: value }),
  });
  return h(
    "div",
    { class: "terms", onKeyDown },
    group(
      t("What it may do"),
      h("div", { class: "options" }, [
        option(may(false), t("Only read"), t("Messages, files and search")),
        option(may(true), t("Read and write"), t("As you, marked “via Assistant”")),
      ]),
    ),
    group(
      t("Where"),
      h("div", { class: "options of-places" }, [
        option(where("chosen"), t("Chosen conversations"), t("No others are visible to it")),
        choice.where === "chosen" &&
        h(ConversationPicker, { chosen: choice.channels, onChange: (channels) => set({ channels }) }),
        option(where("public"), t("Public channels only"), t("Also those that are created later")),
        option(where("all"), t("All my conversations"), t("Also private and direct ones")),
      ]),
    ),
    group(t("For how long"), duration(choice, set)),
    summary(name, choice),
  );
}
