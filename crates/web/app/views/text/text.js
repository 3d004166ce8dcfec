// Draws a stored text: a whole message, or one line such as a topic.

/** @import { Child } from "../../lib/dom.js" */
/** @import { Block, Span } from "../../text/parts.js" */
/** @import { Options } from "./spans.js" */
import { isEmoji } from "../../emoji/view.js";
import { h, memo } from "../../lib/dom.js";
import { useErrorBoundary, useMemo, useOuter, useState } from "../../lib/hooks.js";
import { plural, t } from "../../lib/language.js";
import { meansMe } from "../../store/groups.js";
import { partsOf } from "../../text/parse.js";
import { isDelimiter, span } from "../../text/parts.js";
import { markerOf } from "../../text/plain.js";
import { drawBlocks, tables } from "./blocks.js";
import { useGrowing } from "./growing.js";
import { folded, FOLDED_LINES, foldedCode, linesOf, portionsOf } from "./portions.js";
import { drawSpans, shownOf } from "./spans.js";

const PICTURES =
  /^(?:\p{Emoji_Presentation}|\p{Emoji}\ufe0f\u20e3?|[\u261d\u270c\u270d]|\u200d|[\u{e0020}-\u{e007f}]| )+$/u;
/** The code units of about a dozen emoji. */
const LARGE_LENGTH_MAX = 30;
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/;

/** Whether a text is a few emoji and nothing else. @param {Block[]} blocks */
function isOnlyEmoji([first, second]) {
  if (second || first?.kind !== "line" || first.quoted || first.spans.length > LARGE_LENGTH_MAX) return false;
  const shown = first.spans.map(({ kind, text, target }) =>
    kind === "emoji" && isEmoji(target) ? "🙂" : kind === "text" ? text : "x"
  ).join("");
  return shown.length <= LARGE_LENGTH_MAX && shown.trim() !== "" && PICTURES.test(shown);
}

/** @param {{ blocks: Block[], isLater: boolean, isFolded: boolean } & Options} props */
const portion = ({ blocks, isLater, ...options }) =>
  isLater ? h("div", { class: "portion" }, drawBlocks(blocks, options)) : drawBlocks(blocks, options);
const Portion = memo(portion);

/**
 * Shows the stored text if its children fail to draw. Give it the text as its key, so that an edit tries again.
 * @param {{ text: string, children?: Child }} props
 */
function OrPlain({ text, children }) {
  const [error] = useErrorBoundary();
  return error ? h("span", { class: "lines" }, text) : children;
}

/** @param {Block[]} parts @param {ReturnType<typeof tables> | false} code */
function layout(parts, code) {
  const blocks = code ? code.withTables(parts) : parts;
  const { head: first, isLong } = folded(blocks);
  return { blocks, first, isLong, lines: blocks.reduce((sum, block) => sum + linesOf(block), 0) };
}

/** @param {Block[]} blocks @param {string} [author] */
const mentionsMe = (blocks, author) =>
  blocks.some(({ spans }) => spans.some(({ kind, target }) => kind === "mention" && meansMe(target, author)));

/** Names the author of all texts inside it. @param {{ author?: string, children?: Child }} props */
export const WrittenBy = ({ children }) => children;

/**
 * A message's text. A long one is folded. `after` stands at the end of the last line, and is no part of the text.
 * A text that has grown before the user's eyes stays unfolded, and keeps its elements from piece to piece.
 * @param {{ text: string, after?: Child, testid?: string | null, isGrowing?: boolean } & Options} props
 */
export function Text({ text, after, testid = "text", isGrowing = false, words, inert, author }) {
  const outer = useOuter(WrittenBy);
  author ??= outer?.author;
  const parts = useMemo(() => partsOf(text), [text]);
  const code = parts.some(isDelimiter) && tables();
  const { blocks, first, isLong, lines } = useMemo(() => layout(parts, code), [parts, code]);
  const [isOpen, setOpen] = useState(isGrowing);
  const isFolded = isLong && !isOpen;
  const portions = useMemo(() => isOpen ? portionsOf(blocks) : [first], [first, isOpen]);
  const shown = portions.slice(0, useGrowing(portions.length));
  const label = isOpen
    ? t("Show less")
    : lines > FOLDED_LINES
    ? plural(lines, "Show all {count} line", "Show all {count} lines", { count: lines })
    : t("Show more");
  const hidesMe = isFolded && !mentionsMe(first, author) && mentionsMe(blocks, author);
  const unfold = { type: "button", class: "link unfold", "aria-expanded": isOpen, onClick: () => setOpen(!isOpen) };
  return h(
    "div",
    { class: isOnlyEmoji(blocks) ? "text large" : RIGHT_TO_LEFT.test(text) ? "text" : "text wide" },
    h(
      "div",
      { class: isLong ? "parts long" : "parts", "data-testid": testid },
      h(
        OrPlain,
        { key: isGrowing ? "" : text, text },
        shown.map((blocks, index) => h(Portion, { blocks, isLater: index > 0, isFolded, words, inert, author })),
      ),
    ),
    isLong && !isGrowing &&
      h(
        "div",
        null,
        inert ? "…" : h("button", unfold, label),
        hidesMe && h("span", { class: "meta hides-you" }, ` · ${t("You are mentioned further down")}`),
      ),
    after,
  );
}

/** @param {string} text */
const beginningOf = (text) => portionsOf(partsOf(text).filter((block) => !isDelimiter(block)), 1);

/** @param {{ spans: Span[] } & Options} props */
const Spans = ({ spans, ...options }) => drawSpans(spans, options);

/**
 * The beginning of a text on one line, for a topic, a title or a preview.
 * @param {{ text: string } & Options} props
 */
export function Line({ text, ...options }) {
  const author = useOuter(WrittenBy)?.author;
  const [blocks] = useMemo(() => beginningOf(text), [text]);
  const spans = blocks.flatMap((block, index) => [
    span("text", (index ? " " : "") + markerOf(block)),
    ...block.kind === "code" ? [span("code", foldedCode(blocks, block))] : block.spans,
  ]);
  return h(
    "span",
    { class: "text-line", dir: "auto" },
    h(OrPlain, { key: text, text }, h(Spans, { spans, author, ...options })),
  );
}

/**
 * The beginning of a text as people read it, with display names and pictures of emoji. For labels and notifications.
 * @param {string} text
 */
export function spokenText(text) {
  const [blocks] = beginningOf(text);
  return blocks.map((block) => markerOf(block) + block.spans.map(shownOf).join("")).join("\n");
}
