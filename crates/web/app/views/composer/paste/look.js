// The tags and styles of pasted HTML that have a meaning in a message. All others only give their text.

/** @import { Tag } from "./html.js" */

/**
 * A tag hands these down to its content. `fence` is the tag of a code block, and `depth` counts the lists around it.
 * @typedef {{ bold?: boolean, italic?: boolean, struck?: boolean, code?: boolean, link?: string, isRaised?: boolean,
 *   isHeading?: boolean, keepsBlanks?: boolean, isQuoted?: boolean, fence?: Tag, language?: string, depth: number }} Look
 */

export const ADDRESS = /^(?:https?:\/\/|mailto:|tel:)\S{1,4000}$/i;
const BLOCK =
  /^(?:address|article|aside|blockquote|caption|d[dlt]|details|div|fig\w+|footer|h[1-6r]|header|li|main|nav|[ou]l|p|pre|section|summary|table|t[dhr])$/;
const UNSEEN = /^(?:annotation|audio|canvas|head|iframe|noscript|object|r[pt]|select|svg|template|video)$/;
/** Pages cut text for screen readers down to nothing. It often repeats the visible text, as in a formula. */
const CUT_AWAY = /^(?:rect\((?:[01](?:px)?[ ,)]+){4}$|inset\(50%\))/;
const MONOSPACE = /^[^,]*(?:mono\b|courier|consolas|menlo|monaco)|monospace$/;

/** @param {Tag} tag */
export const isBlock = ({ name, style }) =>
  style.get("display") === "block" || (BLOCK.test(name) && !style.get("display")?.startsWith("inline"));

/** @param {Tag} tag */
export const isHidden = ({ name, attributes, style }) =>
  UNSEEN.test(name) || attributes.has("hidden") || style.get("display") === "none" ||
  attributes.get("class") === "katex-mathml" ||
  ["clip", "clip-path"].some((key) => CUT_AWAY.test(style.get(key) ?? ""));

/** A web page has space below a paragraph. Word processors have an empty paragraph there. @param {Tag} tag */
export function hasGapBelow({ name, attributes, style }) {
  const margins = (style.get("margin-bottom") ?? style.get("margin") ?? "1").split(" ");
  return name === "p" && parseFloat(margins[2] ?? margins[0]) !== 0 && !/^mso/i.test(attributes.get("class") ?? "");
}

/** A style beats its tag: Google Docs puts all into a `b` of normal weight. @param {Tag} tag @param {Look} outer */
function emphasisOf({ name, style }, outer) {
  const weight = style.get("font-weight")?.replace("inherit", "");
  const slant = style.get("font-style")?.replace("inherit", "");
  const lines = style.get("text-decoration-line") ?? style.get("text-decoration") ?? "";
  const isBold = weight ? /^(?:bold|[6-9]\d\d)/.test(weight) : /^(?:b|strong)$/.test(name) || Boolean(outer.bold);
  return {
    bold: isBold,
    isHeading: /^h[1-6]$/.test(name) || outer.isHeading,
    italic: slant ? /^(?:italic|oblique)/.test(slant) : /^(?:i|em|cite)$/.test(name) || Boolean(outer.italic),
    struck: outer.struck || /^(?:s|del|strike)$/.test(name) || lines.includes("line-through"),
  };
}

/** @param {Tag} tag @param {Look} outer @returns {Look} */
export function lookOf(tag, outer) {
  const { name, attributes, style } = tag;
  const font = style.get("font-family") ?? attributes.get("face")?.toLowerCase() ?? "";
  const code = outer.code || /^(?:code|kbd|pre|samp|tt)$/.test(name) || MONOSPACE.test(font);
  const blanks = style.get("white-space-collapse") ?? style.get("white-space");
  const keepsBlanks = name === "pre" || (blanks ? /^(?:pre|break)/.test(blanks) : outer.keepsBlanks);
  const isFence = code && keepsBlanks && /^(?:pre|div)$/.test(name);
  const address = (name === "a" && attributes.get("href")?.trim().replaceAll(" ", "%20")) || "";

  return {
    ...emphasisOf(tag, outer),
    code,
    keepsBlanks,
    link: ADDRESS.test(address) ? address : outer.link,
    isRaised: outer.isRaised || name === "sup" || style.get("vertical-align") === "super",
    isQuoted: outer.isQuoted || name === "blockquote",
    fence: outer.fence ?? (isFence ? tag : undefined),
    language: attributes.get("class")?.match(/\b(?:lang|language|highlight-source)-([\w#+]+)/)?.[1] ?? outer.language,
    depth: outer.depth + Number(name === "ul" || name === "ol"),
  };
}
