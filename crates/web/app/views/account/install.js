// The button that installs the web app, and its row on a phone's Home.

import { promptToInstall, wayToInstall } from "../../install/app.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { kept } from "../../store/keep.js";
import { isSidebarOpen } from "../ui/back.js";
import { attempt } from "../ui/toast.js";

const isDeclined = kept("install-declined", false);

const showGuide = async () => (await import("./install-guide.js")).openInstallGuide();

/** Call it inside a click. */
const install = () => attempt(wayToInstall() === "prompt" ? promptToInstall() : showGuide());

export const InstallButton = () =>
  wayToInstall() && h("button", { type: "button", class: "button", onClick: install }, t("Install"));

/** The row can go away with a click, and would take the focus with it. @param {Event} event */
const keepFocus = ({ currentTarget }) => /** @type {HTMLElement} */ (currentTarget).parentElement?.focus();

export function InstallOffer() {
  if (!isSidebarOpen.value || isDeclined.value || !wayToInstall()) return null;

  const decline = { type: "button", class: "tool", "aria-label": t("Not now"), onClick: () => isDeclined.value = true };
  return h(
    "div",
    { class: "row offer install-offer tall-only", "data-testid": "install", onClick: keepFocus },
    h("span", { class: "grow" }, t("Use Lockstep as an app.")),
    h(InstallButton, null),
    h("button", decline, icon("close")),
  );
}
