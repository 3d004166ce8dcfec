// The words that count like a mention of the user.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { session } from "../../store/session.js";
import { Field, Form } from "../ui/form.js";
import { toast } from "../ui/toast.js";
import { savePreference } from "./pause.js";

/** @param {Record<string, string>} fields */
async function send(fields) {
  const words = fields.keywords.split(/[,，、]/).map((word) => word.trim()).filter(Boolean);
  await savePreference({ keywords: [...new Set(words)] });
  toast(t("Your keywords are saved."));
}

export function Keywords() {
  const value = session.value?.keywords?.join(", ") ?? "";
  const hint = t(
    "Separate them with commas. Whole words count, in any case, but not in threads or muted conversations.",
  );
  return h(
    Form,
    { testid: "keywords", action: t("Save keywords"), quiet: true, send },
    h(Field, { label: t("Keywords"), name: "keywords", value, autocapitalize: "none", hint }),
  );
}
