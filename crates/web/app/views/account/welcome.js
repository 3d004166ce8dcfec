// The frame of the screens before the sign-in: the poster, and a card for the form.

import { h } from "../../lib/dom.js";
import { icon, logo } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { OpenClusterBar } from "../ui/open-cluster.js";
/** @import { Child } from "../../lib/dom.js" */

/** One message, with a tick for each of its copies. */
const sample = () =>
  h(
    "div",
    { class: "poster-message", "aria-hidden": true },
    h("span", { class: "avatar hue-8", "data-letters": "PR" }),
    h("span", { class: "grow" }, t("We ship at 2 PM 🚀")),
    h("small", null, plural(3, "Stored on {count} copy", "Stored on {count} copies")),
    h("span", { class: "ticks" }, icon("check"), icon("check"), icon("check")),
  );

const poster = () =>
  h(
    "aside",
    { class: "poster" },
    h("div", { class: "row" }, logo(), "Lockstep"),
    sample(),
    h(
      "div",
      null,
      h("p", { class: "motto" }, t("Say it once."), h("br"), t("It stays said.")),
      h("p", null, t("Team chat on your own servers. On three servers, it loses no message if one of them fails.")),
    ),
  );

/** @param {{ title: string, text: Child, note?: Child, wide?: boolean, children?: Child }} props */
export const Welcome = ({ title, text, note, wide, children }) =>
  h(
    "div",
    { class: "welcome" },
    h(OpenClusterBar),
    poster(),
    h(
      "main",
      { class: "entry" },
      h(
        "div",
        { class: wide ? "form wide" : "form" },
        !wide && logo(),
        h("div", null, h("h1", null, title), h("p", { class: "muted" }, text)),
        children,
      ),
      note && h("p", { class: "muted" }, note),
    ),
  );
