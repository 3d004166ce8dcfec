// The steps that install the web app on an iPhone or iPad, where no page may ask for that.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { openDialog } from "../ui/dialog.js";

const STEPS = [
  t("Tap Share in the browser's bar, or in its menu."),
  t("Choose “Add to Home Screen”, and then “Add”."),
  t("Open the new icon, and sign in there."),
  t("Turn on notifications in its settings."),
];

export const openInstallGuide = () =>
  openDialog({ title: t("Install the app"), testid: "install-guide", class: "narrow" }, (close) => [
    h("p", { class: "muted" }, t("An iPhone or iPad shows notifications only for the installed app.")),
    h("ol", { class: "install-steps" }, STEPS.map((step) => h("li", null, step))),
    h("div", { class: "buttons" }, h("button", { type: "button", class: "button primary", onClick: close }, t("Done"))),
  ]);
