// Converts between the text in the composer and the stored text.

/** @import { Span } from "./parts.js" */
import { angleAt } from "./angles.js";
import { GUARDED, KEPT, KEPT_SIGN, markupIn, ticksAround, withoutGuards } from "./guards.js";
import { tokensOf } from "./inline.js";
import { SIGN_ENTITY, unescaped, withSigns } from "./letters.js";
import { nextFence } from "./parse.js";

/**
 * The text in pieces. Every second piece is code, with its signs.
 * @param {string} text
 * @param {typeof tokensOf} scan
 */
function splitAtCode(text, scan) {
  if (!text.includes("`")) return [text];
  const cuts = [0];
  for (let done = 0;;) {
    const fence = nextFence(text, done);
    for (const line of text.slice(done, fence?.start).split("\n")) {
      for (const { start, end } of scan(line)) if (line[start] === "`") cuts.push(done + start, done + end);
      done += line.length + 1;
    }
    if (!fence) return cuts.map((cut, at) => text.slice(cut, cuts[at + 1]));
    cuts.push(fence.start, fence.end);
    done = fence.end;
  }
}

/**
 * Guarded text may have become code, which would show the entities. Its own backticks then need longer signs.
 * @param {string} source with its signs
 */
function unguardedCode(source) {
  if (!GUARDED.test(source)) return source;
  const ticks = source.match(/^`{1,4}/)?.[0] ?? "`";
  const code = withoutGuards(source.slice(ticks.length, -ticks.length));
  if (!code.includes(ticks)) return ticks + code + ticks;

  const { open, close } = ticks.length > 2 ? { open: "````", close: "````" } : ticksAround(code);
  return open + code + close;
}

/**
 * The text to send, so that it is shown as it was typed. Only entities and angle brackets need a change.
 * @param {string} text
 */
export function escape(text) {
  const pieces = GUARDED.test(text) ? splitAtCode(text, markupIn) : [text];
  const safe = pieces.map((piece, at) => at % 2 ? unguardedCode(piece) : piece).join("")
    .replace(/&(?=(?:lt|gt|amp);)/g, "&amp;").replace(SIGN_ENTITY, "&amp;#$1;")
    .replace(KEPT_SIGN, (_, sign) => `&#${sign.charCodeAt(0)};`);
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
 * A stored text as one would type it.
 * @param {string} stored
 * @param {string} [mark] stands before each sign that was an entity
 */
export function typed(stored, mark = "") {
  return splitAtCode(stored, tokensOf).map((piece, at) => typedPiece(piece, at % 2 === 1, mark)).join("");
}

/** @param {string} piece @param {boolean} isCode @param {string} mark */
function typedPiece(piece, isCode, mark) {
  return piece.replace(/<[^<>]+>|&(?:lt|gt|amp|#\d+);/g, (found) => {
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
 * Whether a code block is open at the end of this text. Four backticks may enclose three.
 * @param {string} before
 */
export function isInCodeBlock(before) {
  let open = 0;
  for (const { length } of before.match(/`{3,}/g) ?? []) {
    if (!open) open = Math.min(length, 4);
    else if (length >= open) open = 0;
  }
  return open > 0;
}
