// The words that count like a mention of the user.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { session } from "../../store/session.js";
import { Setting } from "../ui/setting.js";
import { savePreference } from "./pause.js";

/** @param {string} text */
function save(text) {
  const words = text.split(/[,，、]/).map((word) => word.trim()).filter(Boolean);
  return savePreference({ keywords: [...new Set(words)] });
}

export function Keywords() {
  const value = session.value?.keywords?.join(", ") ?? "";
  const hint = t(
    "Separate them with commas. Only whole words match, and case does not matter. Muted conversations are ignored.",
  );
  return h(Setting, {
    name: "keywords",
    testid: "keywords",
    kind: "text",
    label: t("Your keywords"),
    hint,
    input: { autocapitalize: "none" },
    value,
    save,
  });
}
