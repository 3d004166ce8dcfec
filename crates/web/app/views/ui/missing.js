// The screen for a place that cannot be shown.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { isGuest } from "../../store/session.js";
import { Empty, Screen } from "./screen.js";

/** A conversation that the user may not read looks like one that does not exist. */
export const Missing = () =>
  h(
    Screen,
    { name: "missing", title: t("Not found") },
    h(
      Empty,
      {
        icon: "search",
        title: t("Nothing here"),
        text: t("This conversation or message does not exist, or you cannot read it."),
      },
      !isGuest() && h("a", { class: "button primary", href: "/channels" }, t("Browse channels")),
    ),
  );
