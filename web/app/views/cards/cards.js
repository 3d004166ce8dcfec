// Draws a message's text, its blocks and its attachments. Link previews are attachments, too.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { Line } from "../text/text.js";
import { Block, controls, media, paragraphs, plain } from "./blocks.js";
import { isPreview, listOf, partsOf } from "./extras.js";
import { linked, stringOf, valueOf } from "./markup.js";
import { stateOf } from "./tone.js";

/** @import { Child } from "../../lib/dom.js" */
/** @import { Carrier } from "./extras.js" */

/** @param {any[]} blocks */
const drawn = (blocks) => blocks.map((block) => h(Block, { block }));

/** @param {string} text @param {string} name */
const line = (text, name) => text && h("p", { class: name }, h(Line, { text }));

/** Blocks that are only text need no frame. @param {any[]} blocks */
function blocksCard(blocks) {
  const isText = (/** @type {any} */ { type, fields, accessory }) =>
    ["section", "context", "markdown", "rich_text"].includes(type) && !fields && !accessory;
  if (blocks.every(isText)) return drawn(blocks);
  const hasTitle = blocks[0].type === "header";
  return h(
    "div",
    { class: "card", "data-testid": "card" },
    hasTitle && h("p", { class: "title", dir: "auto" }, plain(blocks[0].text)),
    h("div", { class: "content" }, drawn(blocks.slice(Number(hasTitle)))),
  );
}

/** @param {any[]} fields */
function fieldList(fields) {
  const pair = (/** @type {any} */ { title, value, short }) =>
    h(
      "div",
      { class: short ? undefined : "long" },
      h("dt", null, h(Line, { text: stringOf(title) })),
      h("dd", null, paragraphs(valueOf(value))),
    );
  return fields.length > 0 && h("dl", null, fields.map(pair));
}

/** @param {{ attachment: any }} props */
function Attachment({ attachment: one }) {
  const { title, tone, word, stripe } = stateOf(stringOf(one.title), one.color);
  const isOfLink = isPreview(one);
  const heading = title.trim() ? linked(one.title_link, title) : "";
  const author = stringOf(one.author_name) && linked(one.author_link, stringOf(one.author_name));
  const content = [
    !isOfLink && line(author, "remarks"),
    paragraphs(stringOf(one.text)),
    ...drawn(listOf(one.blocks)),
    fieldList(listOf(one.fields)),
    !(isOfLink && heading) && media(one.image_url, ""),
    controls(listOf(one.actions)),
    line(stringOf(one.footer), "remarks"),
  ].filter(Boolean);
  const pretext = paragraphs(stringOf(one.pretext));
  if (!heading && !word && !content.length) return pretext ?? paragraphs(stringOf(one.fallback));
  const state = tone &&
    h("span", { class: "state" }, icon(tone.icon), word ?? h("span", { class: "unseen" }, tone.hint), " ");
  const source = [stringOf(one.service_name), author].filter(Boolean).join(" · ");
  const classes = ["card", tone?.name, isOfLink && "preview", stripe && "striped"].filter(Boolean).join(" ");
  const isTitled = Boolean(heading || word);
  return [
    pretext,
    h(
      "div",
      { class: classes, "data-testid": "card", style: stripe ? { "--stripe": stripe } : undefined },
      isOfLink && line(source, "remarks"),
      isTitled ? h("p", { class: "title" }, state, heading && h(Line, { text: heading })) : state,
      content.length > 0 && h("div", { class: "content" }, content),
    ),
  ];
}

/** @param {{ message: Carrier, after?: Child }} props */
export function AllCards({ message, after }) {
  const { text, blocks, attachments } = partsOf(message);
  return [
    h(
      "div",
      { class: "cards", "data-testid": "text" },
      paragraphs(text),
      blocksCard(blocks),
      attachments.map((attachment) => h(Attachment, { attachment })),
    ),
    after && h("div", null, after),
  ];
}
