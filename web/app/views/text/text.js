// Draws a stored text: a whole message, or one line such as a topic.

/** @import { Child } from "../../lib/dom.js" */
/** @import { Block } from "../../text/parts.js" */
/** @import { Options } from "./spans.js" */
import { emojiOf } from "../../emoji/emoji.js";
import { h, memo } from "../../lib/dom.js";
import { useMemo, useState } from "../../lib/hooks.js";
import { partsOf } from "../../text/parse.js";
import { span } from "../../text/parts.js";
import { markerOf } from "../../text/plain.js";
import { drawBlocks, foldedCode } from "./blocks.js";
import { useGrowing } from "./growing.js";
import { LINES_MAX, linesOf, portionsOf } from "./portions.js";
import { drawSpans, shownOf } from "./spans.js";

const PICTURES =
  /^(?:\p{Emoji_Presentation}|\p{Emoji}\ufe0f\u20e3?|[\u261d\u270c\u270d]|\u200d|[\u{e0020}-\u{e007f}]| )+$/u;
/** The code units of about a dozen emoji. */
const LARGE_LENGTH_MAX = 30;

/** Whether a text is a few emoji and nothing else. @param {Block[]} blocks */
function isOnlyEmoji([first, second]) {
  if (second || first?.kind !== "line" || first.quoted || first.spans.length > LARGE_LENGTH_MAX) return false;
  const shown = first.spans.map(({ kind, text, target }) =>
    kind === "emoji" ? emojiOf(target) ?? text : kind === "text" ? text : "x"
  ).join("");
  return shown.length <= LARGE_LENGTH_MAX && shown.trim() !== "" && PICTURES.test(shown);
}

/**
 * A part that fails to draw is shown as plain text.
 * @param {Block[]} blocks
 * @param {() => Child} draw
 */
function orPlain(blocks, draw) {
  try {
    return draw();
  } catch (error) {
    console.error(error);
    const lines = blocks.map((block) => markerOf(block) + block.spans.map(({ text }) => text).join(""));
    return h("span", { class: "lines" }, lines.join("\n"));
  }
}

/** @param {{ blocks: Block[], isFolded: boolean } & Options} props */
const portion = ({ blocks, ...options }) => orPlain(blocks, () => drawBlocks(blocks, options));
const Portion = memo(portion);

/** @param {string} text */
function layout(text) {
  const blocks = partsOf(text);
  const portions = portionsOf(blocks);
  const last = portions[0].at(-1);
  const isLong = portions.length > 1 || (last?.kind === "code" && foldedCode(portions[0], last) !== last.spans[0].text);
  return { blocks, portions, isLong, lines: blocks.reduce((sum, block) => sum + linesOf(block), 0) };
}

/**
 * A message's text. A long one is folded. `after` stands at the end of the last line, and is no part of the text.
 * @param {{ text: string, after?: Child, testid?: string | null } & Options} props
 */
export function Text({ text, after, testid = "text", words, inert }) {
  const { blocks, portions, isLong, lines } = useMemo(() => layout(text), [text]);
  const [isOpen, setOpen] = useState(false);
  const isFolded = isLong && !isOpen;
  const shown = portions.slice(0, useGrowing(isFolded ? 1 : portions.length));
  const label = isOpen ? "Show less" : lines > LINES_MAX ? `Show all ${lines} lines` : "Show more";
  const onClick = () => setOpen(!isOpen);
  return h(
    "div",
    { class: isOnlyEmoji(blocks) ? "text large" : "text" },
    h(
      "div",
      { class: "parts", "data-testid": testid },
      shown.map((blocks) => h(Portion, { blocks, isFolded, words, inert })),
    ),
    isLong &&
      h(
        "div",
        null,
        inert ? "…" : h("button", { type: "button", class: "link unfold", "aria-expanded": isOpen, onClick }, label),
      ),
    after,
  );
}

/**
 * The beginning of a text on one line, for a topic, a title or a preview.
 * @param {{ text: string } & Options} props
 */
export function Line({ text, ...options }) {
  const [blocks] = useMemo(() => portionsOf(partsOf(text)), [text]);
  const spans = blocks.flatMap((block, place) => [
    span("text", (place ? " " : "") + markerOf(block)),
    ...block.kind === "code" ? [span("code", foldedCode(blocks, block))] : block.spans,
  ]);
  return h("span", { class: "text-line", dir: "auto" }, orPlain(blocks, () => drawSpans(spans, options)));
}

/**
 * The beginning of a text as people read it, with display names and pictures of emoji. For labels and notifications.
 * @param {string} text
 */
export function spokenText(text) {
  const [blocks] = portionsOf(partsOf(text));
  return blocks.map((block) => markerOf(block) + block.spans.map(shownOf).join("")).join("\n");
}
