// Reads markup into a document. The parser of messages decides what is a format, so the field shows what readers will see.

import { GUARDED, markupIn, WORD_END } from "../../../text/guards.js";
import { labelledLinkAt } from "../../../text/links.js";
import { nextFence, parse } from "../../../text/parse.js";
import { PREFIX, schema } from "./schema.js";
import { sourceOf } from "./write.js";
/** @import { Span } from "../../../text/parts.js" */
/** @import { Mark, MarkType, Node } from "../../../vendor/prosemirror/prosemirror.js" */

/**
 * How to show a person, a channel or an emoji that ends at an offset. Without an answer, it stays text.
 * @typedef {(span: Span, end: number) => { label: string, picture?: string } | undefined} Namer
 */

const { marks, nodes } = schema;
/** @type {Record<string, MarkType>} */
const EMPHASES = { "*": marks.bold, "_": marks.italic, "~": marks.struck };

/** @param {string} text @param {readonly Mark[]} active @returns {Node[]} */
const plain = (text, active) =>
  text.split(GUARDED).flatMap((part, at) => {
    if (at % 2) return schema.text(part[1], marks.literal.create({ open: part[0] }).addToSet(active));
    return part ? schema.text(part, active) : [];
  });

/** The blanks of `ticksAround` are no part of the code. @param {string} source with its signs @param {readonly Mark[]} active */
function readCode(source, active) {
  const ticks = source[1] === "`" ? "``" : "`";
  const code = source.slice(ticks.length, -ticks.length).replace(/^ ( *`)/, "$1").replace(/(` *) $/, "$1");
  return schema.text(code, marks.code.create({ open: ticks, close: ticks }).addToSet(active));
}

/** @param {string} line @param {number} offset @param {Namer} namer @param {readonly Mark[]} active @returns {Node[]} */
function readSpans(line, offset, namer, active = []) {
  const tokens = markupIn(line, Boolean(marks.link.isInSet(active)));
  /** @type {Node[]} */
  const content = [];
  /** @type {Map<number, Mark>} */
  const open = new Map();
  let done = 0;
  const take = (/** @type {number} */ start, /** @type {number} */ end) => {
    content.push(...plain(line.slice(done, start), active));
    done = end;
  };
  tokens.forEach(({ start, end, spans, run }, index) => {
    const source = line.slice(start, end);
    const link = source[0] === "[" && labelledLinkAt(source, 0);
    const name = spans && spans[0].kind !== "text" && /^[@#:]/.test(source) && namer(spans[0], offset + end);
    const opened = open.get(run);
    if (opened) {
      take(start, end + Number(line[end] === WORD_END));
      active = opened.removeFromSet(active);
      open.delete(run);
    } else if (run >= 0) {
      const closing = tokens.find((other, at) => at > index && other.run === run);
      const isBehindGuard = start > done && line[start - 1] === WORD_END;
      const isGuarded = isBehindGuard || line[closing?.end ?? 0] === WORD_END;
      take(start - Number(isBehindGuard), end);
      const mark = EMPHASES[source[0]].create({ open: source, close: source, rank: active.length, isGuarded });
      open.set(run, mark);
      active = mark.addToSet(active);
    } else if (source[0] === "`") {
      take(start, end);
      content.push(readCode(source, active));
    } else if (link) {
      take(start, end);
      const mark = marks.link.create({ close: source.slice(link.label.length + 1), rank: active.length });
      content.push(...readSpans(link.label, offset + start + 1, namer, mark.addToSet(active)));
    } else if (name) {
      take(start, end);
      content.push(nodes.name.create({ source, ...name }, null, active));
    }
  });
  take(line.length, line.length);
  return content;
}

/** An item counts as one before it has a text. @param {string} line */
export function prefixOf(line) {
  const [prefix, quote = ""] = /** @type {RegExpExecArray} */ (PREFIX.exec(line));
  return prefix === quote || /^ *[-*](?: |$)/.test(line.slice(prefix.length)) ? quote : prefix;
}

/** @param {string} line @param {number} offset @param {Namer} namer @param {boolean | "empty"} glued */
function readLine(line, offset, namer, glued) {
  const prefix = prefixOf(line);
  const rest = line.slice(prefix.length);
  const read = nodes.line.create({ prefix, glued }, readSpans(rest, offset + prefix.length, namer));
  // Marks cannot hold each order of signs, such as `**a *b* c**`. Such a line shows its signs.
  return sourceOf(read) === line ? read : nodes.line.create({ prefix, glued }, schema.text(rest));
}

/** @typedef {{ node: Node, asked: [Span, number, string][] }} Known */

/** The lines of the last text. A key changes only one of them. @type {Map<string, Known>} */
let lastLines = new Map();

/** Like `readLine`. A known line is read again only if one of its names has changed. @type {(known: Map<string, Known>) => typeof readLine} */
const readerFrom = (known) => (line, offset, namer, glued) => {
  const key = `${glued} ${line}`;
  const old = known.get(key);
  /** @type {Known["asked"]} */
  const asked = [];
  /** @type {Namer} */
  const noting = (span, end) => {
    const name = namer(span, end);
    asked.push([span, end - offset, JSON.stringify(name)]);
    return name;
  };
  const isCurrent = old?.asked.every(([span, end, name]) => JSON.stringify(namer(span, offset + end)) === name);
  const next = old && isCurrent ? old : { node: readLine(line, offset, noting, glued), asked };
  lastLines.set(key, next);
  return next.node;
};

/** @param {string} source with the fences @param {string} code @param {boolean} glued */
function readFence(source, code, glued) {
  const ticks = source.slice(0, (source.length - code.length) / 2);
  const tail = code.match(/\n *$/)?.[0] ?? "";
  const [first = "", language] = code.slice(0, code.length - tail.length).match(/^([\w#+]*) *\n/) ?? [];
  const head = !language || parse(`\`\`\`${first}x\`\`\``)[0].label ? first : "";
  const content = code.slice(head.length, code.length - tail.length);
  return nodes.fence.create({ open: ticks + head, close: tail + ticks, glued }, content ? schema.text(content) : null);
}

/** A line follows each code block at the end, so that the caret can leave it. @param {string} text @param {Namer} namer @returns {Node} */
export function read(text, namer) {
  /** @type {Node[]} */
  const blocks = [];
  const readKnown = readerFrom(lastLines);
  lastLines = new Map();
  for (let done = 0;;) {
    const fence = nextFence(text, done);
    const lines = text.slice(done, fence?.start).split("\n");
    const isFenceAlone = fence && !lines.at(-1) && (lines.length > 1 || !done);
    let offset = done;
    lines.forEach((line, at) => {
      const isGlued = done > 0 && at === 0;
      const isLeftOut = at === lines.length - 1 ? isFenceAlone : isGlued && !line;
      const glued = isGlued && !line && blocks.at(-1)?.attrs.close[0] === "\n" ? "empty" : isGlued;
      if (!isLeftOut) blocks.push(readKnown(line, offset, namer, glued));
      offset += line.length + 1;
    });
    if (!fence) return nodes.doc.create(null, blocks);
    blocks.push(readFence(text.slice(fence.start, fence.end), fence.code, !isFenceAlone));
    done = fence.end;
  }
}
