// The team's choice of the assistants that people may connect.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { setting } from "../account/parts.js";
import { Setting } from "../ui/setting.js";
import { askForText } from "./parts.js";
/** @import { Question } from "../ui/saving.js" */

/** @typedef {(policy: string) => Promise<unknown>} Save */

const CHOICES = [
  { value: "all", label: t("Any assistant"), hint: t("Each person decides what theirs may read and write.") },
  { value: "some", label: t("Only from these hosts") },
  { value: "off", label: t("No assistants"), hint: t("Those that are connected stop working.") },
];
/** @type {Record<string, Question | undefined>} */
const QUESTIONS = {
  all: {
    title: t("Allow any assistant?"),
    text: t("The texts that an assistant reads leave your server."),
    action: t("Allow"),
  },
  off: {
    title: t("Turn off all assistants?"),
    text: t("Those that are connected stop working."),
    action: t("Turn off"),
    danger: true,
  },
};
const NEW_HOSTS = {
  title: t("Allow only these hosts?"),
  text: t("People can connect assistants from these hosts. All others stop working."),
  action: t("Allow"),
};
const HOSTS = {
  label: t("Allowed hosts"),
  name: "assistants",
  hint: t("With commas between them. localhost stands for programs on a person's computer."),
};
// deno-lint-ignore texts/untranslated
const INPUT = { placeholder: "claude.ai, localhost", autocapitalize: "none", required: true };

/** @param {Save} save */
const askForHosts = (save) => askForText({ ...NEW_HOSTS, testid: "assistant-hosts" }, { ...HOSTS, ...INPUT }, save);

/** @param {{ saved: string, save: Save }} props */
export function Assistants({ saved, save }) {
  const isList = saved !== "all" && saved !== "off";
  return setting(
    t("Assistants"),
    t("This governs the AI assistants that people connect. It does not govern tokens that they make by hand."),
    h(Setting, {
      name: "policy",
      kind: "radio",
      label: t("Allowed assistants"),
      choices: CHOICES,
      value: isList ? "some" : saved,
      ask: (choice) => QUESTIONS[choice],
      save: (choice) => choice === "some" ? askForHosts(save) : save(choice),
    }),
    isList && h(Setting, { ...HOSTS, kind: "text", input: INPUT, value: saved, ask: () => NEW_HOSTS, save }),
  );
}
