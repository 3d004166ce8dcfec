// Reads the blocks and attachments in a message's `extras`. Any value there can have any type.

/** @typedef {{ text: string, extras?: any, id?: string, user?: string, seal?: string }} Carrier */
/** `text` stands above the cards, and can be empty. @typedef {{ text: string, blocks: any[], attachments: any[] }} Parts */

/** Slack's limit for attachments, and more than its limit for any other list. */
const LIST_MAX = 100;
/** More values would take the web app over 50 ms to draw. The stored text is folded, and drawn in portions. */
const VALUES_MAX = 1_000;
/** The server writes these words when it makes a text of blocks. */
// deno-lint-ignore texts/untranslated
const MARKUP = "amp lt gt subteam";
/** The server keeps these blocks for programs, and the web app does not draw them. */
const UNDRAWN = ["alert", "call", "carousel", "container", "data_table", "plan", "task_card"];

/** @param {unknown} value @returns {any[]} */
export const listOf = (value) => Array.isArray(value) ? value.slice(0, LIST_MAX).filter(Boolean) : [];

/** Whether Slack made this attachment from a link in the text. @param {any} attachment */
export const isPreview = (attachment) => Boolean(attachment.from_url || attachment.original_url);

/** @param {any} block */
const hasText = ({ type, text, fields, rows, title, body }) =>
  text || fields || rows || ["context", "rich_text"].includes(type) || (type === "card" && (title || body));

/** @param {Carrier} message @returns {Parts} */
export function partsOf({ text: stored, extras }) {
  const sent = typeof extras?.text === "string" ? extras.text : stored;
  const all = listOf(extras?.blocks);
  // Slack adds blocks of rich text that only repeat the text.
  const blocks = sent.trim() && all.every((block) => block.type === "rich_text") ? [] : all;
  const drawn = blocks.filter(({ type }) => !UNDRAWN.includes(type));
  // Beside blocks, the text is for notifications. The server keeps it if it mentions somebody, or the blocks lack text.
  const isAbove = stored.startsWith(`${sent}\n`) && drawn[0]?.text?.text !== sent;
  const isKept = isAbove && (sent.includes("@") || drawn.length < blocks.length) ||
    !drawn.some(hasText);
  return { text: isKept ? sent : "", blocks, attachments: listOf(extras?.attachments) };
}

/** @param {Parts} parts */
export function isSmall(parts) {
  let count = 0;
  // A menu draws its options only when it opens.
  const isMenu = (/** @type {any} */ value) =>
    ["static_select", "multi_static_select", "overflow"].includes(value?.type);
  JSON.stringify(parts, (_, value) => (count += 1, isMenu(value) ? { ...value, options: 0, option_groups: 0 } : value));
  return count <= VALUES_MAX;
}

/** @param {string} text */
const wordsIn = (text) => text.match(/\p{L}+/gu) ?? [];

/** Whether each word of the stored text is in the parts. @param {Parts} parts @param {string} stored */
export function holdsText(parts, stored) {
  const words = new Set(wordsIn(`${MARKUP} ${JSON.stringify(parts).replace(/\\(u....|.)/g, " ")}`));
  return wordsIn(stored).every((word) => words.has(word));
}
