// Renders the text of a message: formatting, Slack's markup, links and emoji. Other text stays as it was typed.

import { h } from "./dom.js";
import { EMOJI } from "./emoji.js";

const LINES_MAX = 40;

// <@U1|ann>, <#C2|random>, <!here>, <https://x|label>
const SLACK = /<([@#!][^<>|\n]+|(?:https?:\/\/|mailto:|tel:)[^<>|\s]+)(?:\|([^<>\n]*))?>/;
const ADDRESS = /https?:\/\/[^\s<>"]+/;
const PIECES = new RegExp(`(\`[^\`\\n]+\`)|(${SLACK.source})|(${ADDRESS.source})|(:[a-z0-9_+-]+:)`, "g");

const MARKS = { "*": "strong", _: "em", "~": "s" };
const CLOSING = Object.fromEntries(Object.keys(MARKS).map((sign) => [sign, new RegExp(`(?<=\\S)[${sign}](?![\\p{L}\\p{N}])`, "gu")]));
const unescape = (text) => text.replace(/&(lt|gt|amp);/g, (_, name) => ({ lt: "<", gt: ">", amp: "&" })[name]);

// The text as it was typed into the composer.
export const typed = unescape;

// Escapes the composer's text, so that it is displayed as it was typed.
export function escape(text) {
  const all = new RegExp(SLACK.source, "g");
  return text.replace(/&(?=(?:lt|gt|amp);)/g, "&amp;").replace(all, (found) => `&lt;${found.slice(1, -1)}&gt;`);
}

/**
 * The host that a browser would contact. Empty if the address has none.
 * @param {string} address
 * @returns {string}
 */
function hostOf(address) {
  try {
    return new URL(address).hostname;
  } catch {
    return "";
  }
}

function link(href, label) {
  const parts = [h("a", { href, target: "_blank", rel: "noopener noreferrer" }, label)];
  const shown = label.replace(/\p{Cf}/gu, "").match(/^\s*(?:https?:\/\/)?([\p{L}\p{M}\p{N}_-]+(?:\.[\p{L}\p{M}\p{N}_-]+)+)/iu)?.[1];
  const real = hostOf(href);
  if (shown && real && hostOf(`https://${shown}`) !== real) parts.push(` (${real})`);
  return parts;
}

// `CGENERALZ9` is `general`: names in Slack's ids are upper case, with `Z` before what is not. `Z9` ends the name.
export function slackName(id) {
  let name = "";
  for (const [found, hex, sign, plain] of id.slice(1).matchAll(/Z9|ZX([0-9A-F]{2})|Z([Z01])|([A-Z0-9])/g)) {
    if (found === "Z9") break;
    if (hex) name += String.fromCharCode(parseInt(hex, 16));
    else name += sign ? { Z: "z", 0: "-", 1: "_" }[sign] : plain.toLowerCase();
  }
  return name;
}

function slack(target, label) {
  if (target.startsWith("!")) return [h("strong", null, `@${label || target.slice(1).split("^")[0]}`)];
  if (/^[@#]/.test(target)) {
    const name = label || slackName(target.slice(1));
    if (target.startsWith("#")) return [h("a", { href: `/c/${encodeURIComponent(name)}` }, `#${name}`)];
    return [h("strong", null, `@${name}`)];
  }
  const href = unescape(target);
  return link(href, label ? unescape(label) : href.replace(/^(mailto|tel):/, ""));
}

// *bold*, _italic_ and ~struck~. A sign counts at the edge of a word only: snake_case and 2*3*4 stay.
// A sign cannot close within its own kind, so the recursion is at most three deep.
function marked(text) {
  const parts = [];
  const unclosed = new Set(); // Each further search for these signs would read the whole rest in vain.
  let end = 0;
  for (const { 0: sign, index } of text.matchAll(/[*_~](?=\S)/g)) {
    if (index < end || unclosed.has(sign) || /[\p{L}\p{N}*_~]$/u.test(text.slice(Math.max(end, index - 2), index))) continue;
    CLOSING[sign].lastIndex = index + 2;
    const close = CLOSING[sign].exec(text)?.index;
    if (close === undefined) unclosed.add(sign);
    else {
      parts.push(unescape(text.slice(end, index)), h(MARKS[sign], null, marked(text.slice(index + 1, close))));
      end = close + 1;
    }
  }
  return [...parts, unescape(text.slice(end))];
}

function pieces(text) {
  const parts = [];
  let end = 0;
  for (const found of text.matchAll(PIECES)) {
    const [whole, code, isSlack, target, label, address, emoji] = found;
    let part = null;
    let length = whole.length;
    if (code) part = h("code", null, unescape(code.slice(1, -1)));
    else if (isSlack) part = slack(target, label);
    else if (address) {
      // Without the lookbehinds, a long row of these signs takes quadratic time.
      const bare = address.replace(/(?<![.,;:!?'*_~])[.,;:!?'*_~]+$/, "").replace(/(?<!\))\)+$/, (closing) => (address.includes("(") ? closing : ""));
      length = bare.length;
      part = link(unescape(bare), unescape(bare));
    } else if (emoji && EMOJI[emoji.slice(1, -1)]) part = EMOJI[emoji.slice(1, -1)];
    if (part === null) continue;
    parts.push(text.slice(end, found.index), part);
    end = found.index + length;
  }
  return { parts, rest: text.slice(end) };
}

// Signs may stand around a link or code, so those are put back after the signs are read.
function inline(text) {
  const { parts, rest } = pieces(text);
  const kept = [];
  const place = (part) => {
    kept.push(part);
    return `\u0000${kept.length - 1}\u0000`;
  };
  const plain = parts.map((part, i) => (i % 2 ? place(part) : part)).join("") + rest;
  const restore = (node) => {
    if (typeof node !== "string") {
      const children = [...node.childNodes].flatMap((child) => restore(child.nodeType === 3 ? child.data : child));
      node.replaceChildren(...children.flat(Infinity));
      return [node];
    }
    return node.split("\u0000").map((piece, i) => (i % 2 ? kept[piece] : piece)).filter((piece) => piece !== "");
  };
  return marked(plain).flatMap(restore).flat(Infinity);
}

function lines(text) {
  const all = text.split("\n");
  return all.flatMap((line, i) => (i < all.length - 1 ? [...inline(line), h("br")] : inline(line)));
}

function paragraphs(text) {
  const parts = [];
  let quote = [];
  let plain = [];
  const end = () => {
    if (quote.length) parts.push(h("blockquote", null, lines(quote.join("\n"))));
    if (plain.length) parts.push(h("p", null, lines(plain.join("\n"))));
    [quote, plain] = [[], []];
  };
  for (const line of text.split("\n")) {
    const quoted = line.match(/^(?:>|&gt;) ?(.*)$/);
    if ((quoted ? plain : quote).length) end();
    (quoted ? quote : plain).push(quoted ? quoted[1] : line);
  }
  end();
  return parts;
}

// A text that fails to draw is shown as it is stored.
function whole(text) {
  try {
    const parts = text.replaceAll("\u0000", "\uFFFD").split(/```\n?([\s\S]+?)\n?```\n?/);
    return parts.flatMap((part, i) => (i % 2 ? [h("pre", null, h("code", null, unescape(part)))] : part ? paragraphs(part) : []));
  } catch (error) {
    console.error(error);
    return [text];
  }
}

// The elements of a message's text. A long one is folded.
export function show(text) {
  const element = h("div", { class: "text", "data-testid": "text", dir: "auto" });
  const all = text.split("\n");
  if (all.length <= LINES_MAX) {
    element.append(...whole(text));
    return element;
  }
  const unfold = () => element.replaceChildren(...whole(text));
  const more = h("button", { type: "button", class: "quiet", onclick: unfold }, `Show all ${all.length} lines`);
  element.append(...whole(all.slice(0, LINES_MAX).join("\n")), more);
  return element;
}
