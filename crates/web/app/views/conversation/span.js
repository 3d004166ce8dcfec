// Chooses which of the loaded messages are drawn. The span grows in steps, so that no step blocks the page.

/** @typedef {{ id: string, text: string, user?: string }} Sized */
/** @typedef {{ first: string, last: string }} Span */

/** One step draws about this many lines on each side, which fill a screen. */
const STEP = Math.max(24, Math.floor((globalThis.screen?.height ?? 0) / 36));
/** A text of this length costs as much as one more message. */
const CHARACTERS_PER_ROW = 400;
/** A new message moves all rows, and the browser paints each of them again. So a reader at the end gets only this many. */
export const FOLLOWED_MAX = 120;

/**
 * The index of the first message with this id or a later one.
 * @param {readonly { id: string }[]} messages
 * @param {string} id
 */
function indexFrom(messages, id) {
  const index = messages.findIndex((message) => message.id >= id);
  return index < 0 ? messages.length : index;
}

/** How many messages one step takes, from `index` on. @param {readonly Sized[]} messages @param {number} index @param {1 | -1} way */
function step(messages, index, way) {
  let count = 0;
  for (let cost = 0; cost < STEP && messages[index + count * way]; count += 1) {
    const at = index + count * way;
    const header = at > 0 && messages[at].user !== messages[at - 1].user ? 1 : 0;
    cost += 1 + header + Math.floor(messages[at].text.length / CHARACTERS_PER_ROW);
  }
  return count;
}

/**
 * The next span, as the indexes `from` (included) and `to` (excluded).
 * @param {readonly Sized[]} messages
 * @param {Span | null} drawn the span so far
 * @param {string | null} wanted an id that must be drawn, if the reader goes there
 * @returns {{ from: number, to: number }}
 */
export function widen(messages, drawn, wanted) {
  const from = drawn ? indexFrom(messages, drawn.first) : 0;
  const to = drawn ? messages.findLastIndex(({ id }) => id <= drawn.last) + 1 : 0;
  const around = (/** @type {number} */ from, /** @type {number} */ to) => ({
    from: from - step(messages, from - 1, -1),
    to: to + step(messages, to, 1),
  });
  const index = Math.min(wanted ? indexFrom(messages, wanted) : Infinity, messages.length - 1);
  const next = around(from, to);
  const isKept = from < to && (!wanted || (next.from <= index && index < next.to));
  return isKept ? next : around(Math.max(index, 0), index + 1);
}

/** The next span of a reader who follows the end. @param {readonly Sized[]} messages @param {Span | null} drawn */
export function follow(messages, drawn) {
  const { from, to } = widen(messages, drawn, messages.at(-1)?.id ?? null);
  return { from: Math.max(from, to - FOLLOWED_MAX), to };
}
