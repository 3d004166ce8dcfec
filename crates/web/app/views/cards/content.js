// Decides whether a message is drawn as cards, and loads their code on demand.
//
// The stored text of such a message repeats its blocks and attachments. Cards replace that text only if they hold all
// its words, because a program can attach any `extras` to any text.

import { h } from "../../lib/dom.js";
import { signal } from "../../lib/signal.js";
import { Text } from "../text/text.js";
import { holdsText, isPreview, isSmall, partsOf } from "./extras.js";

/** @import { Child } from "../../lib/dom.js" */
/** @import { Carrier } from "./extras.js" */

/** @type {WeakMap<Carrier, boolean>} */
const known = new WeakMap();
const drawer = signal(/** @type {typeof import("./cards.js") | undefined} */ (undefined));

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
 * The text and the cards of a message. The stored text stands in their place until their code has loaded.
 * @param {{ message: Carrier, after?: Child }} props
 */
export function Cards({ message, after }) {
  if (drawer.value) return h(drawer.value.AllCards, { message, after });
  import("./cards.js").then((loaded) => drawer.value = loaded, () => {});
  return h(Text, { text: message.text, after });
}
