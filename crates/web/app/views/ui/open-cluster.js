// The bar above every screen of a cluster without accounts that other machines can reach. It ends only with its cause.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { rich } from "../../lib/language.js";
import { session } from "../../store/session.js";

export function OpenClusterBar() {
  if (!session.value?.exposed) return null;

  const text = rich(
    "<b>This chat has no passwords.</b> Everybody who reaches it can read, and write under any name. To require sign-in, an operator runs {command}.",
    // deno-lint-ignore texts/untranslated
    { b: (words) => h("b", null, words), command: h("code", null, "lockstep auth on") },
  );
  return h(
    "div",
    { class: "offline open-cluster", "data-testid": "open-cluster", role: "status" },
    icon("warning"),
    h("span", { class: "grow" }, text),
  );
}
