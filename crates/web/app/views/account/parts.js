// The parts that the tabs of the settings share.

import { h } from "../../lib/dom.js";
/** @import { Child } from "../../lib/dom.js" */

/** @param {string} title @param {Child} text @param {...Child} children */
export const setting = (title, text, ...children) =>
  h(
    "section",
    { class: "setting" },
    h("div", null, h("h2", null, title), h("p", { class: "muted" }, text)),
    h("div", null, children),
  );
