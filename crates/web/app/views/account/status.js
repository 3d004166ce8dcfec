// The dialog for the short text beside the user's name.

import { request } from "../../api/client.js";
import { emojiOf, loadEmoji } from "../../emoji/emoji.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { learnPerson, person } from "../../store/people.js";
import { me } from "../../store/session.js";
import { showUntil } from "../people/status.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { attempt, toast } from "../ui/toast.js";
import { ENDS } from "./status-end.js";

/** Each has the end that suits it. */
const USUAL = [
  [`📅 ${t("In a meeting")}`, "hour"],
  [`🏠 ${t("Working remotely")}`, "day"],
  [`🤒 ${t("Out sick")}`, "day"],
  [`🌴 ${t("On holiday")}`, "never"],
];

/** @param {string} typed @param {string | null | undefined} end */
async function save(typed, end) {
  if (typed.includes(":")) await loadEmoji();
  const status = typed.replace(/:([\w+-]+):/g, (whole, name) => emojiOf(name) ?? whole).trim();
  const status_until = status && end || undefined;
  await request("PATCH", "/v1/me", { status, status_until });
  learnPerson({ handle: me(), status: status || undefined, status_until });
}

/** @param {Record<string, string>} fields @param {string | null | undefined} saved */
function endOf({ end, at }, saved) {
  if (end === "never") return null;
  const time = ENDS[end]?.at(Date.now()) ?? Date.parse(end === "saved" ? saved ?? "" : at);
  if (!(time > Date.now())) throw new Error(t("This time has passed. Choose a later one."));
  return new Date(time).toISOString();
}

/** @param {{ value: string, saved?: string | null, close: () => void }} props */
function Status({ value, saved, close }) {
  const [text, setText] = useState(value);
  const [end, setEnd] = useState(saved ? "saved" : "never");
  const send = (/** @type {Record<string, string>} */ fields) => save(text, endOf(fields, saved)).then(close);
  const option = (/** @type {string} */ value, /** @type {string} */ label) => h("option", { value }, label);
  const select = {
    class: "input",
    name: "end",
    value: end,
    onChange: (/** @type {any} */ event) => setEnd(event.target.value),
  };
  /** @param {string} label @param {() => unknown} onClick */
  const chip = (label, onClick) => h("button", { type: "button", class: "chip", onClick }, label);
  const onInput = (/** @type {any} */ event) => setText(event.target.value);
  return h(
    Form,
    { action: t("Save"), cancel: close, send },
    h(Field, { label: t("Status"), name: "status", value: text, onInput, maxlength: 80 }),
    h(
      "div",
      { class: "chips" },
      USUAL.map(([status, end]) => chip(status, () => [setText(status), setEnd(end)])),
      value && chip(t("Clear status"), () => attempt(save("", null).then(close))),
    ),
    h(
      "label",
      { class: "field" },
      h("span", { class: "label" }, t("Clear it|when the status ends")),
      h(
        "select",
        select,
        saved && option("saved", t("As set: {until}", { until: showUntil(saved) })),
        option("never", t("Never|status ends")),
        Object.entries(ENDS).map(([name, { label }]) => option(name, label)),
        option("chosen", t("Choose a time…")),
      ),
    ),
    end === "chosen" && h(Field, { label: t("Day and time"), name: "at", type: "datetime-local", required: true }),
  );
}

/** For `/status`. As in Slack, the word "clear" removes the status. @param {string} typed */
export async function setStatusNow(typed) {
  await save(typed.toLowerCase() === "clear" ? "" : typed, null);
  const { status } = person(me());
  toast(status ? t("Your status: {status}", { status }) : t("Your status is cleared."));
}

export function openStatus() {
  const { status, status_until: saved } = person(me());
  const options = { title: t("Set a status"), testid: "status", class: "narrow" };
  openDialog(options, (close) => h(Status, { value: status ?? "", saved, close }));
}
