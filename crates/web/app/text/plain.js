// Derives the plain text and the mentions from the parts of a text. Mirrors `crates/text/src/plain.rs`.

/** @import { Block, Span } from "./parts.js" */
import { partsOf } from "./parse.js";

/** The server counts no further names. */
const MENTIONED_MAX = 50;

/**
 * The sign before an item, with its blank.
 * @param {Block} block
 */
export const markerOf = (block) => block.kind !== "item" ? "" : block.label ? `${block.label}. ` : "• ";

/**
 * A text without its markup, for labels and notifications. Emoji stay names; `spokenText` of the view replaces them.
 * @param {string} text
 * @param {(handle: string) => string | null | undefined} [nameOf] The display name of a mentioned person.
 */
export const plainText = (text, nameOf) => plainBlocks(partsOf(text), nameOf);

/** @param {Block[]} blocks @param {Parameters<typeof plainText>[1]} [nameOf] @returns {string} */
export function plainBlocks(blocks, nameOf) {
  const show = (/** @type {Span} */ span) => {
    const name = span.kind === "mention" && nameOf?.(span.target);
    return name ? `@${name}` : span.text;
  };
  return blocks.map((block) => markerOf(block) + block.spans.map(show).join("")).join("\n");
}

/**
 * The handles that a text mentions, each once.
 * @param {string} text
 */
export function mentioned(text) {
  /** @type {Set<string>} */
  const handles = new Set();
  for (const block of /[@＠]/.test(text) ? partsOf(text) : []) {
    for (const span of block.spans) {
      if (span.kind === "mention" && handles.size < MENTIONED_MAX) handles.add(span.target);
    }
  }
  return [...handles];
}
