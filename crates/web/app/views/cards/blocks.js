// Draws the blocks of Block Kit. Each block is a component, so one that fails leaves the others.
//
// The web app loads nothing from other hosts, so an image is a link. Without an app behind the message, only buttons with
// an address work.

import { emojiOf } from "../../emoji/emoji.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { hostWarning } from "../text/link.js";
import { Line, Text } from "../text/text.js";
import { listOf } from "./extras.js";
import { addressOf, linked, markupOf, richText, stringOf } from "./markup.js";

/** @import { Child } from "../../lib/dom.js" */
/** @import { Surface } from "./controls/surface.js" */

/** Null without an app, and undefined while that is unknown. @typedef {Surface | null | undefined} Live */

const NO_APP = t("This control needs an app, and does not work here.");

/** @param {string} text */
export const paragraphs = (text) => text.trim() ? h(Text, { text, testid: null }) : null;

/** A text without markup, but with emoji. @param {any} value */
export const plain = (value) =>
  stringOf(value?.text ?? value).replace(/:([a-z0-9_+-]+(?:::skin-tone-\d)?):/g, (all, name) => emojiOf(name) ?? all);

/** @param {any} value */
const textOf = (value) =>
  value?.type === "plain_text" ? h("p", { dir: "auto" }, plain(value)) : paragraphs(markupOf(value));

/** @param {unknown} address @param {string} label @param {"image" | "play"} kind */
export function media(address, label, kind = "image") {
  const text = linked(address, label || (kind === "image" ? t("Image") : t("Video")));
  return (label || addressOf(address)) && h("p", { class: "media" }, icon(kind, "s"), h(Line, { text }));
}

/** @param {any} image */
const picture = (image) => media(image.image_url, markupOf(image.title) || stringOf(image.alt_text));

/** A button, a menu or a field, of a block or of an attachment. @param {any} element */
function control(element) {
  const words = [element.text, element.initial_option?.text, element.placeholder].map(plain).find(Boolean);
  const isButton = element.type === "button";
  const href = addressOf(element.url);
  const label = words ?? (isButton ? t("Button") : t("Options"));
  if (!href) {
    return h(
      "button",
      { type: "button", class: "button s", disabled: true, title: NO_APP },
      label,
      !isButton && icon("down"),
    );
  }
  const marks = { href, title: href, target: "_blank", rel: "noopener noreferrer" };
  return h("a", { class: "button s", ...marks }, h("span", { class: "cut" }, label, hostWarning(label, href)));
}

/** @param {any[]} elements @param {Live} surface @param {any} [block] */
export function controls(elements, surface, block) {
  const draw = (/** @type {any} */ element) => surface?.control({ block, element }) ?? control(element);
  const isIdle = surface === null && elements.some((element) => !addressOf(element.url));
  const note = isIdle && h("span", { class: "meta" }, t("Gray buttons need an app"));
  return elements.length > 0 && h("div", { class: "row" }, elements.map(draw), note);
}

/** @param {any} block @param {Live} surface */
function section(block, surface) {
  const { accessory } = block;
  const fields = listOf(block.fields).map((field) => h("div", null, textOf(field)));
  if (surface && block.text && accessory && accessory.type !== "image" && !fields.length) {
    return h("div", { class: "app-beside" }, textOf(block.text), surface.control({ block, element: accessory }));
  }
  return [
    textOf(block.text),
    fields.length > 0 && h("div", { class: "pairs" }, fields),
    accessory?.type === "image" ? picture(accessory) : controls(listOf([accessory]), surface, block),
  ];
}

/** @param {any} block */
function table(block) {
  const row = (/** @type {unknown} */ cells, /** @type {number} */ index) =>
    h(
      "tr",
      null,
      (Array.isArray(cells) ? cells : []).slice(0, 20).map((cell) =>
        h(index ? "td" : "th", null, paragraphs(richText(cell)))
      ),
    );
  return h("div", { class: "cells" }, h("table", null, h("tbody", null, listOf(block.rows).map(row))));
}

/** @param {any} element */
const remark = (element) =>
  element.type === "image"
    ? picture(element)
    : element.type === "plain_text"
    ? h("span", null, plain(element))
    : h(Line, { text: markupOf(element) });

/** The message's frame is the card's frame. @param {any} block @param {Live} surface */
const card = (block, surface) => [
  block.title && h("div", { class: "heading" }, textOf(block.title)),
  block.subtitle && h("div", { class: "remarks" }, remark(block.subtitle)),
  textOf(block.body),
  block.subtext && h("div", { class: "remarks" }, remark(block.subtext)),
  block.hero_image && picture(block.hero_image),
  controls(listOf(block.actions), surface, block),
];

/** @type {Map<unknown, (block: any, surface: Live) => Child>} */
const BLOCKS = new Map(Object.entries(
  /** @type {Record<string, (block: any, surface: Live) => Child>} */ ({
    section,
    card,
    table,
    image: picture,
    header: (block) => h("p", { class: "heading", dir: "auto" }, plain(block.text)),
    context: (block) => h("div", { class: "remarks" }, listOf(block.elements).map(remark)),
    actions: (block, surface) => controls(listOf(block.elements), surface, block),
    context_actions: (block, surface) => controls(listOf(block.elements), surface, block),
    input: (block, surface) =>
      surface?.input(block) ?? [h("p", null, plain(block.label)), controls(listOf([block.element]), surface)],
    video: (block) => media(block.video_url, markupOf(block.title), "play"),
    markdown: (block) => paragraphs(stringOf(block.text)),
    rich_text: (block) => paragraphs(richText(block)),
    divider: () => h("hr"),
  }),
));

/** @param {{ block: any, surface: Live }} props */
export function Block({ block, surface }) {
  const draw = BLOCKS.get(block.type);
  return draw ? draw(block, surface) : h("p", { class: "meta" }, t("This part cannot be shown."));
}
