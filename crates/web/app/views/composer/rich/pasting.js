// Keeps pasted text inside the code block that has the caret.

import { nextFence } from "../../../text/parse.js";
/** @import { Edit } from "../format.js" */

const SHORT = "```";

/** The fences of a pasted text would end the block, so the block gets longer ones. @param {string} value @param {Edit} edit @returns {Edit} */
export function keptInBlock(value, edit) {
  const { from, to, text } = edit;
  let block = text.includes(SHORT) ? nextFence(value, 0) : null;
  while (block && block.end <= from) block = nextFence(value, block.end);
  if (!block || from <= block.start || to >= block.end) return edit;
  if (block.end - block.start - block.code.length > 2 * SHORT.length) return edit;
  const before = `\`${value.slice(block.start, from)}${text}`;
  const caret = block.start + before.length;
  return { from: block.start, to: block.end, text: `${before}${value.slice(to, block.end)}\``, select: [caret, caret] };
}
