// Converts between the text in the composer and the stored text.

/** @import { Span } from "./parts.js" */
import { angleAt } from "./angles.js";
import { SIGN_ENTITY, unescaped, withSigns } from "./letters.js";

/** In a field, this invisible mark stands before a sign that is stored as an entity. */
const KEPT = "\ufe00";

/**
 * The text to send, so that it is shown as it was typed. Only entities and angle brackets need a change.
 * @param {string} text
 */
export function escape(text) {
  const safe = text.replace(/&(?=(?:lt|gt|amp);)/g, "&amp;").replace(SIGN_ENTITY, "&amp;#$1;")
    .replace(/\ufe00([*_~`|@])/g, (_, sign) => `&#${sign.charCodeAt(0)};`);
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
 * A stored text as one would type it, for the clipboard.
 * @param {string} stored
 * @param {string} [mark] stands before each sign that was an entity
 */
export function typed(stored, mark = "") {
  let isCode = false;
  return stored.replace(/`+|<[^<>]+>|&(?:lt|gt|amp|#\d+);/g, (found) => {
    if (found[0] === "`") isCode = !isCode;
    const span = angleAt(found, 0)?.span;
    if (span) return isCode ? span.text : typedSpan(span);
    return unescaped(isCode ? found : found.replace(SIGN_ENTITY, (entity) => mark + withSigns(entity)));
  });
}

/**
 * The same for a field whose text is stored again. A sign that was an entity becomes one again.
 * @param {string} stored
 */
export const editable = (stored) => typed(stored, KEPT);

/**
 * Whether a code block is open at the end of this text.
 * @param {string} before
 */
export const isInCodeBlock = (before) => (before.match(/`{3,}/g)?.length ?? 0) % 2 === 1;
