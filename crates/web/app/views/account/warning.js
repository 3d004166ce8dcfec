// A warning beside a link that the user is about to hand out.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
/** @import { Child } from "../../lib/dom.js" */

/** @param {{ testid: string, children?: Child }} props */
export const Warning = ({ testid, children }) =>
  h("div", { class: "link-warning", "data-testid": testid }, icon("warning"), h("p", null, children));
