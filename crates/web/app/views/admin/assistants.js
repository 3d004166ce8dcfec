// The team's choice of the assistants that people may connect.

import { call } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { Check, Field, Form } from "../ui/form.js";
import { toast } from "../ui/toast.js";

const CHOICES = [
  ["all", "Any assistant", "Each person decides what theirs may read and write."],
  ["some", "Only from these hosts", ""],
  ["off", "No assistants", "Those that are connected stop working."],
];
const HOSTS = {
  label: "Allowed hosts",
  name: "assistants",
  placeholder: "claude.ai, localhost",
  hint: "With commas between them. localhost stands for programs on a person's computer.",
  autocapitalize: "none",
  required: true,
};

/** @param {{ saved: string }} props */
export function Assistants({ saved }) {
  const isList = saved !== "all" && saved !== "off";
  const [choice, setChoice] = useState(isList ? "some" : saved);
  const send = async (/** @type {Record<string, string>} */ { assistants }) => {
    await call("PATCH", "/v1/team", { assistants: choice === "some" ? assistants : choice });
    toast("The setting for assistants is saved.");
  };
  const option = (/** @type {string[]} */ [value, label, hint]) =>
    h(Check, {
      type: "radio",
      name: "policy",
      value,
      label,
      hint,
      checked: choice === value,
      onChange: () => setChoice(value),
    });
  return h(
    Form,
    { testid: "team-assistants", action: "Save assistants", send },
    h("fieldset", { class: "fields" }, h("legend", { class: "label" }, "Assistants"), CHOICES.map(option)),
    choice === "some" && h(Field, { ...HOSTS, value: isList ? saved : "" }),
    h(
      "p",
      { class: "meta" },
      "This governs the AI assistants that people connect. It does not govern tokens that they make by hand.",
    ),
  );
}
