// Decides whether enough of a message's text is on the screen to read it. A name or a last line at the edge is not.

/** Heights in the window, in pixels. @typedef {{ top: number, bottom: number }} Extent */

/** A line's box is higher than its letters, so this much of a text may be cut off. */
const SLACK_PX = 4;
/** A text that fills this fraction of the list counts, however long it is. */
const SCREENFUL = 0.75;
/** The end of a text whose start has scrolled away must fill this fraction. */
const REST = 0.25;

export class Sight {
  /** The rows whose start has been on the screen. @type {WeakSet<object>} */
  #begun = new WeakSet();
  /** The rows in which a mention of the reader has been on the screen. @type {WeakSet<object>} */
  #mentioned = new WeakSet();

  /**
   * A text counts if it is shown whole, if it fills the screen, or if the reader has scrolled from its start to its end.
   * If it mentions the reader, one such mention must also have been on the screen.
   * @param {object} row @param {Extent} text @param {Extent} screen the part of the list that nothing covers
   * @param {Extent[]} mentions
   */
  shows(row, text, screen, mentions = []) {
    const isShown = (/** @type {number} */ y) => y >= screen.top - SLACK_PX && y <= screen.bottom + SLACK_PX;
    const shown = Math.min(text.bottom, screen.bottom) - Math.max(text.top, screen.top);
    const room = screen.bottom - screen.top;
    if (isShown(text.top)) this.#begun.add(row);
    if (mentions.some(({ top, bottom }) => isShown(top) && isShown(bottom))) this.#mentioned.add(row);
    if (mentions.length && !this.#mentioned.has(row)) return false;
    const isRest = this.#begun.has(row) && shown >= room * REST;
    return shown >= room * SCREENFUL || (isShown(text.bottom) && (isShown(text.top) || isRest));
  }
}

/** A row without a text has files, or the note that it was deleted. @param {Element} row */
const contentOf = (row) => row.querySelector(".text, .cards") ?? row.querySelector(".body") ?? row;

/** @param {Element} row @returns {Extent} */
export const textOf = (row) => contentOf(row).getBoundingClientRect();

/** The mentions of the reader. One in the folded part of a text is nowhere, and one in a forward is none. @param {Element} row @returns {Extent[]} */
export const mentionsIn = (row) =>
  [...row.querySelectorAll(":is(.mention.you, .hides-you):is(.text *):not(.forwarded *)")].map((one) =>
    one.matches(".hides-you") ? { top: Infinity, bottom: Infinity } : one.getBoundingClientRect()
  );

/**
 * The list without its sticky date, and without the bar and the button that float over it.
 * @param {Element} scroller @returns {Extent}
 */
export function screenOf(scroller) {
  const { top, bottom } = scroller.getBoundingClientRect();
  const date = scroller.querySelector(".day")?.getBoundingClientRect();
  const jump = scroller.parentElement?.querySelector(".over-end > :not([hidden])")?.getBoundingClientRect();
  const bar = scroller.parentElement?.querySelector(".unread-above")?.getBoundingClientRect();
  const belowDate = date && date.top <= top + 1 ? date.bottom : top;
  return { top: Math.max(belowDate, bar?.bottom ?? top), bottom: jump?.top ?? bottom };
}

/** Whether a box lies over letters of an element. It looks from the end, and stops above the box. @param {Element} element @param {DOMRect} box */
function isCovered(element, box) {
  const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  const range = new Range();
  for (let text = texts.lastChild(); text; text = texts.previousNode()) {
    range.selectNodeContents(text);
    const lines = [...range.getClientRects()];
    const low = lines.filter(({ bottom }) => bottom > box.top + SLACK_PX);
    if (low.some(({ left, right }) => left < box.right && right > box.left)) return true;
    if (low.length < lines.length) return false;
  }
  return false;
}

/**
 * The floating buttons are narrow. For a text that ends beside them, the screen reaches down to the list's edge.
 * @param {Element} row @param {Element} scroller @param {Extent} screen @returns {Extent}
 */
export function screenFor(row, scroller, screen) {
  const end = textOf(row).bottom;
  if (end <= screen.bottom) return screen;
  const { bottom } = scroller.getBoundingClientRect();
  if (end > bottom + SLACK_PX) return screen;

  const buttons = [...scroller.parentElement?.querySelectorAll(".over-end > :not([hidden])") ?? []];
  return buttons.some((button) => isCovered(contentOf(row), button.getBoundingClientRect()))
    ? screen
    : { ...screen, bottom };
}
