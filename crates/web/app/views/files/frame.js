// The frame that the viewers of images and of documents share.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { loadSheet } from "../../lib/lazy.js";
import { openLayer } from "../ui/layer.js";
import { downloadOf } from "./describe.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Body } from "../ui/layer.js" */
/** @import { Attached } from "./describe.js" */

/** @type {(name: IconName, label: string, onClick: () => void, more?: object) => ReturnType<typeof h>} */
export const tool = (name, label, onClick, more) =>
  h("button", { type: "button", class: "tool", "aria-label": label, title: label, onClick, ...more }, icon(name));

/** The children are further tools. @param {{ file: Attached, facts: string, close: () => void, children?: Child }} props */
export const ViewerBar = ({ file, facts, close, children }) =>
  h(
    "div",
    { class: "row viewer-bar" },
    h(
      "div",
      { class: "grow", "aria-live": "polite" },
      h("h2", { class: "cut" }, h("bdi", null, file.name)),
      h("p", { class: "meta cut" }, facts),
    ),
    children,
    h("a", { class: "tool", ...downloadOf(file), "aria-label": t("Download"), title: t("Download") }, icon("download")),
    tool("close", t("Close"), close),
  );

/** A double click opens one viewer. @param {string} label @param {Body} body */
export async function openFrame(label, body) {
  await loadSheet("views/files/viewer.css");
  if (!document.querySelector("dialog.viewer")) openLayer({ label, class: "viewer", testid: "viewer" }, body);
}
