// The setting for the language.

import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { browserLanguage, language, LANGUAGES, t } from "../../lib/language.js";
import { chooseLanguage, keptChoice } from "../../store/language.js";
import { Setting } from "../ui/setting.js";

/** A person must find their language on a page that they cannot read. @param {string} tag */
function ownName(tag) {
  const name = new Intl.DisplayNames(tag, { type: "language" }).of(tag) ?? tag;
  return name[0].toLocaleUpperCase(tag) + name.slice(1);
}

/** An arrow key changes a closed list, and must not reload the page. @param {string} choice */
function ask(choice) {
  const tag = choice || browserLanguage;
  return tag !== language &&
    { title: t("Change the language?"), text: t("The page reloads."), action: ownName(tag), isCautious: false };
}

export function LanguageSetting() {
  const [value, setValue] = useState(keptChoice() ?? "");
  const save = async (/** @type {string} */ choice) => {
    if (!await chooseLanguage(choice || null)) {
      throw new Error(t("This browser does not store settings, so the language cannot be changed."));
    }
    setValue(choice);
  };
  return h(Setting, {
    name: "language",
    kind: "select",
    label: t("Language"),
    hint: t(
      "For the web app, push notifications and emails. An AI model made the translations, so they may have mistakes.",
    ),
    choices: [
      { value: "", label: t("The browser's language ({name})", { name: ownName(browserLanguage) }) },
      ...LANGUAGES.map((tag) => ({ value: tag, label: ownName(tag), lang: tag })),
    ],
    value,
    ask,
    save,
    isLocal: true,
  });
}
