// Draws the spans of one line: styles, links, pills and emoji, with the found words marked.

/** @import { Child } from "../../lib/dom.js" */
/** @import { Span } from "../../text/parts.js" */
import { emojiOf } from "../../emoji/emoji.js";
import { Emoji, isEmoji } from "../../emoji/view.js";
import { h } from "../../lib/dom.js";
import { showWhole } from "../../lib/time.js";
import { meansMe, mentionedGroup } from "../../store/groups.js";
import { hits } from "../../text/found.js";
import { BOLD, ITALIC, STRUCK } from "../../text/parts.js";
import { showProfile } from "../people/entrance.js";
import { channelName, pathOf, personName } from "./known.js";
import { hostWarning } from "./link.js";

/**
 * @typedef {object} Options
 * @property {string[]} [words] The words to mark.
 * @property {string} [author] The handle of the person who wrote the text.
 * @property {boolean} [inert] Draws no links and no buttons, for a text that stands inside a link.
 */

/** Further hits in one line or slice stay unmarked, because each mark is an element. */
const MARKS_MAX = 100;

/**
 * A span as people read it.
 * @param {Span} span
 */
export function shownOf({ kind, text, target }) {
  if (kind === "emoji") return emojiOf(target) ?? text;
  if (kind === "date" && text === target) return showWhole(Number(target) * 1000);
  const name = kind === "mention" ? personName(target) : kind === "channel" ? channelName(target) : null;
  return name ? (kind === "mention" ? "@" : "#") + name : text;
}

/**
 * For each of some adjacent texts, its content with the hits marked. A phrase may run across several texts.
 * @param {string[]} texts
 * @param {string[] | undefined} words
 * @returns {Child[]}
 */
export function marked(texts, words) {
  if (!words?.length) return texts;
  const found = hits(texts.join(""), words).slice(0, MARKS_MAX);
  let end = 0;
  return texts.map((text) => {
    const start = end;
    end += text.length;
    const own = found.filter(([from, to]) => from < end && to > start);
    const cuts = [0, ...own.flat().map((at) => Math.max(at - start, 0))];
    return cuts.map((cut, index) => {
      const piece = text.slice(cut, cuts[index + 1]);
      return index % 2 ? h("mark", null, piece) : piece;
    });
  });
}

/**
 * @param {Span} span
 * @param {Child} content
 * @param {Options} options
 */
function pill({ kind, target }, content, { inert, author }) {
  const isPerson = kind === "mention";
  const isGroup = isPerson && mentionedGroup(target, author);
  if (!isGroup && !(isPerson ? personName(target) : channelName(target))) return h("bdi", null, content);
  const props = { class: isPerson && meansMe(target) ? "mention you" : "mention", dir: "auto" };
  if (inert || isGroup) return h("span", props, content);
  if (!isPerson) return h("a", { ...props, href: `/c/${encodeURIComponent(target)}` }, content);
  const onClick = (/** @type {any} */ event) => showProfile(event.currentTarget, target);
  return h("button", { ...props, type: "button", title: `@${target}`, "aria-haspopup": "dialog", onClick }, content);
}

/**
 * @param {Span} span
 * @param {Child} content
 * @param {Options} options
 * @returns {Child}
 */
function element(span, content, options) {
  const { kind, target } = span;
  if (kind === "text") return content;
  if (kind === "code") return h("code", { dir: "ltr" }, content);
  if (kind === "group") return h("strong", { dir: "auto" }, content);
  if (kind === "emoji") return isEmoji(target) ? h(Emoji, { name: target }) : content;
  if (kind !== "date") return pill(span, content, options);
  const at = Number(target) * 1000;
  return h("time", { datetime: new Date(at).toISOString(), title: showWhole(at) }, content);
}

/**
 * @param {number} style
 * @param {Child} content
 */
function styled(style, content) {
  if (style & STRUCK) content = h("s", null, content);
  if (style & ITALIC) content = h("em", null, content);
  return style & BOLD ? h("strong", null, content) : content;
}

/**
 * @param {string} href
 * @param {string} label
 * @param {Child} content
 * @param {Options} options
 */
function link(href, label, content, { inert }) {
  const props = { class: "link", dir: label === href ? "ltr" : null };
  if (inert) return h("span", props, content);
  const title = label === href ? null : href;
  const path = pathOf(href);
  const way = path ? { href: path } : { href, target: "_blank", rel: "noopener noreferrer" };
  return [h("a", { ...props, ...way, title }, content), hostWarning(label, href)];
}

/**
 * @param {Span[]} spans
 * @param {Options} options
 * @returns {Child[]}
 */
export function drawSpans(spans, options) {
  const texts = spans.map(shownOf);
  const drawn = marked(texts, options.words).map((content, at) =>
    styled(spans[at].style, element(spans[at], content, options))
  );
  const all = [];
  for (let start = 0, end = 1; start < spans.length; start = end++) {
    const address = spans[start].link;
    while (address && spans[end]?.link === address) end++;
    all.push(
      address ? link(address, texts.slice(start, end).join(""), drawn.slice(start, end), options) : drawn[start],
    );
  }
  return all;
}
