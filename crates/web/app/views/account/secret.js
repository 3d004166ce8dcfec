// The dialog that shows a new link, or the address of a new webhook.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { openDialog } from "../ui/dialog.js";
import { Secret } from "../ui/form.js";
import { LocalLinkWarning } from "./local-link.js";
/** @import { Child } from "../../lib/dom.js" */

/** @param {() => void} close */
export const done = (close) =>
  h("div", { class: "buttons" }, h("button", { type: "button", class: "button primary", onClick: close }, t("Done")));

/** The server shows a secret only once. @param {{ title: string, label: string, secret: string | null, below?: Child }} shown */
export const showSecret = ({ title, label, secret, below }) =>
  openDialog({ title, testid: "new-secret" }, (close) => [
    secret
      ? h(Secret, { label, secret })
      : h("p", { role: "alert" }, t("The link was created, but the server cannot show it again. Create another one.")),
    secret?.startsWith("http") && h(LocalLinkWarning, { link: secret }),
    below,
    done(close),
  ]);
