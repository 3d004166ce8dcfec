// The document of the formatted field. It is as flat as the markup: lines and code blocks.
//
// Nodes and marks keep the signs that they were read from. So a text that is read and written again keeps each byte.

import { LITERAL } from "../../../text/guards.js";
import { Schema } from "../../../vendor/prosemirror/prosemirror.js";
/** @import { DOMOutputSpec, MarkSpec, Node } from "../../../vendor/prosemirror/prosemirror.js" */

/** The signs that make a line a quote or an item: the quote, the indent, and the marker. */
export const PREFIX = /^(>(?![>=.$\d]|_[<>&]|$) ?)?(?:([ \t]*)([-*•◦▪]\ufe0e?|[1-9]\d{0,2}\.) )?/;

/**
 * `rank` orders the marks that cover the same text. With `isGuarded`, `WORD_END` may be written beside the signs.
 * @param {string} sign @param {number} rank @param {string[]} tags @returns {MarkSpec}
 */
const emphasis = (sign, rank, tags) => ({
  attrs: { open: { default: sign }, close: { default: sign }, rank: { default: rank }, isGuarded: { default: true } },
  parseDOM: tags.map((tag) => ({ tag })),
  toDOM: ({ attrs }) => [tags[0], attrs.open === "***" ? { class: "slanted" } : {}],
});

/**
 * For a phone's Enter, the browser copies the element of a block. ProseMirror knows it as Enter only if the copy is equal.
 * @param {HTMLElement} element
 */
const getAttrs = ({ dataset }) => JSON.parse(dataset.block ?? "{}");

/** @param {Node} line @returns {DOMOutputSpec} */
function drawLine({ attrs }) {
  const [, quote, indent = "", marker] = PREFIX.exec(`${attrs.prefix}x`) ?? [];
  return ["p", {
    dir: "auto",
    "data-block": JSON.stringify(attrs),
    class: quote && "quoted",
    "data-marker": marker && (/\d/.test(marker) ? marker : "•"),
    "data-depth": indent ? Math.min(Math.ceil(indent.replaceAll("\t", "    ").length / 4), 3) : null,
  }, 0];
}

/** @param {Node} name @returns {DOMOutputSpec} */
function drawName({ attrs: { source, label, picture } }) {
  const props = { class: source[0] === ":" ? "emoji" : "mention", title: source };
  return picture ? ["span", props, ["img", { src: picture, alt: source }]] : ["span", props, label];
}

/** A `glued` block shares its line with the code block beside it. The value "empty" holds only while it is empty. */
const block = { group: "block", selectable: false };

export const schema = new Schema({
  nodes: {
    doc: { content: "block+" },
    line: {
      ...block,
      content: "inline*",
      attrs: { prefix: { default: "" }, glued: { default: false } },
      parseDOM: [{ tag: "p", getAttrs }, { tag: "div" }],
      toDOM: drawLine,
    },
    fence: {
      ...block,
      content: "text*",
      marks: "",
      code: true,
      attrs: { open: { default: "```\n" }, close: { default: "\n```" }, glued: { default: false } },
      parseDOM: [{ tag: "pre", preserveWhitespace: "full", getAttrs }],
      toDOM: ({ attrs }) => [
        "pre",
        { spellcheck: "false", "data-block": JSON.stringify(attrs), "data-language": attrs.open.match(/[\w#+]+/)?.[0] },
        0,
      ],
    },
    text: { group: "inline" },
    name: {
      group: "inline",
      inline: true,
      selectable: false,
      attrs: { source: {}, label: {}, picture: { default: "" } },
      toDOM: drawName,
    },
  },
  marks: {
    link: {
      attrs: { open: { default: "[" }, close: {}, rank: { default: 0 } },
      inclusive: false,
      parseDOM: [{
        tag: "[data-address]",
        getAttrs: (/** @type {HTMLElement} */ { dataset }) => ({ close: `](${dataset.address})` }),
      }],
      toDOM: ({ attrs }) => {
        const address = attrs.close.slice(2, -1);
        return ["span", { class: "link", title: address, "data-address": address }];
      },
    },
    bold: emphasis("*", 1, ["strong", "b"]),
    italic: emphasis("_", 2, ["em", "i"]),
    struck: emphasis("~", 3, ["s"]),
    code: {
      attrs: { open: { default: "`" }, close: { default: "`" } },
      // deno-lint-ignore texts/untranslated
      excludes: "code literal",
      parseDOM: [{ tag: "code" }],
      toDOM: () => ["code", { spellcheck: "false" }],
    },
    literal: { attrs: { open: { default: LITERAL }, close: { default: "" } }, inclusive: false, toDOM: () => ["span"] },
  },
});
