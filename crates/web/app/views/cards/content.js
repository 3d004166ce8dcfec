// Decides what a message shows of its text, and loads the code of cards, forwards, previews and quotes on demand.
//
// The stored text of such a message repeats its blocks and attachments. Cards replace that text only if they hold all
// its words, because a program can attach any `extras` to any text.

import { h } from "../../lib/dom.js";
import { lazy } from "../../lib/lazy.js";
import { typed } from "../../text/escape.js";
import { localText, NO_COMMENT } from "../text/stock.js";
import { Line, Text, WrittenBy } from "../text/text.js";
import { holdsText, isPreview, isSmall, partsOf } from "./extras.js";

/** @import { Child } from "../../lib/dom.js" */
/** @import { Message } from "../../store/messages.js" */
/** @import { Carrier } from "./extras.js" */

const EXCERPT_MAX = 300;

/** @type {WeakMap<Carrier, boolean>} */
const known = new WeakMap();
const cards = lazy(() => import("./cards.js"));
const embeds = lazy(() => import("./embeds.js"), "views/cards/embeds.css");

/** @param {Carrier} message */
export function hasCards(message) {
  if (!message.extras) return false;
  if (!known.has(message)) {
    const parts = partsOf(message);
    const hasParts = parts.blocks.length + parts.attachments.length > 0;
    known.set(message, hasParts && isSmall(parts) && holdsText(parts, message.text));
  }
  return Boolean(known.get(message));
}

/** The author's own words, without link previews. @param {Carrier} message */
export function ownText(message) {
  const { text, blocks, attachments } = partsOf(message);
  return text && !blocks.length && attachments.every(isPreview) && hasCards(message) ? text : message.text;
}

/**
 * The text and the cards of a message. The author's own words stand in their place until their code has loaded.
 * @param {{ message: Carrier, after?: Child }} props
 */
export function Cards({ message, after }) {
  const code = cards();
  const content = code ? h(code.AllCards, { message, after }) : h(Text, { text: ownText(message), after });
  return h(WrittenBy, { author: message.user }, content);
}

/** @param {Message} message */
const embedsOf = ({ forwarded, preview, text, deleted_at }) =>
  !deleted_at && (forwarded || preview || /\/c\/[^/\s]{1,80}\/\d{10}\./.test(text)) ? embeds() : undefined;

/** @param {{ message: Message }} props */
export const Embeds = ({ message }) => embedsOf(message)?.allEmbeds(message);

/** The text without what the rest of the message shows already. It may be empty. @param {Message} message */
export function shownText(message) {
  const { text, forwarded, files } = message;
  const names = files?.map(({ name }) => name).join(", ");
  if ((forwarded && text === NO_COMMENT) || (names && typed(text) === names)) return "";
  return embedsOf(message)?.withoutQuoted(message) ?? localText(message);
}

/** The words that stand for a message in a quote or a label. @param {Message} message */
export const gistOf = (message) =>
  message.text === NO_COMMENT && message.forwarded?.text || localText({ ...message, text: ownText(message) });

/** The beginning of a text on one line, without links. @param {string} text @param {string} [author] */
export const firstWords = (text, author) => h(Line, { text: text.slice(0, EXCERPT_MAX), inert: true, author });

/** @param {Message} message */
export const gistLine = (message) =>
  firstWords(gistOf(message), (message.text === NO_COMMENT && message.forwarded || message).user);
