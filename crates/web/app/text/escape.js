// Converts between the text in the composer and the stored text.

/** @import { Span } from "./parts.js" */
import { angleAt } from "./angles.js";
import { unescaped } from "./letters.js";

/**
 * The text to send, so that it is shown as it was typed. Only Slack's escapes and angle brackets need a change.
 * @param {string} text
 */
export function escape(text) {
  const safe = text.replace(/&(?=(?:lt|gt|amp);)/g, "&amp;");
  return safe.replace(/<[^<>]+>/g, (found) => angleAt(found, 0) ? `&lt;${found.slice(1, -1)}&gt;` : found);
}

/**
 * The way to type a piece of Slack's markup.
 * @param {Span} span
 */
function typedSpan({ kind, text, target, link }) {
  if (kind === "mention") return `@${target}`;
  if (kind === "channel" && target === target.toLowerCase()) return `#${target}`;
  return link && link !== text ? `[${text}](${link})` : text;
}

/**
 * A stored text as one would type it, for the editor and for quotes.
 * @param {string} stored
 */
export function typed(stored) {
  let isCode = false;
  return stored.replace(/`+|<[^<>]+>|&(?:lt|gt|amp);/g, (found) => {
    if (found[0] === "`") isCode = !isCode;
    const span = angleAt(found, 0)?.span;
    return !span ? unescaped(found) : isCode ? span.text : typedSpan(span);
  });
}

/**
 * Whether a code block is open at the end of this text.
 * @param {string} before
 */
export const isInCodeBlock = (before) => (before.match(/`{3,}/g)?.length ?? 0) % 2 === 1;
