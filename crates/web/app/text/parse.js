// Splits a stored text into lines, items and code blocks, in linear time. Mirrors `crates/text/src/blocks.rs`.
// `crates/text/tests/cases.json` tests both parsers, and `docs/use/writing.md` describes the markup.
// deno-lint-ignore-file texts/untranslated

/** @import { Block } from "./parts.js" */
import { literal } from "./angles.js";
import { spansOf } from "./inline.js";
import { span } from "./parts.js";
import { asShown } from "./shown.js";

/** Slack begins code directly behind the backticks. So only a known word counts as a language. */
export const LANGUAGES = new Set(
  ("bash c c# c++ clojure console cpp cs csharp css csv dart diff docker dockerfile elixir erlang go golang graphql " +
    "groovy haskell hcl html http ini java javascript js json jsonc jsx julia kotlin kt latex log lua makefile " +
    "markdown md nginx nix objc ocaml patch perl php plain plaintext powershell promql proto protobuf ps1 py python " +
    "r rb rs ruby rust scala scss sh shell sql svg swift terraform text tf toml ts tsx txt typescript xml yaml yml " +
    "zig zsh").split(" "),
);
/** `>>`, `>=` and `>5` are technical text, and `>.<` and `>_>` are faces. */
const QUOTE = /^(?:>|&gt;)(?![>=.$\d]|&gt;|_[<>&]) ?/;
/** Slack's sign for "quote all the rest". It is always escaped, unlike a typed prompt of Python. */
const QUOTE_REST = /^&gt;&gt;&gt; ?/;
const ITEM = /^([ \t]*)(?:[-*•◦▪]\ufe0e?|([1-9]\d{0,2})\.) +(?=[^ ])/;
/** A line such as `* * * * *` or `- - -` is no item. */
const RULE = /^[-*](?: |$)/;

/** @typedef {{ blocks: Block[], quotesRest: boolean }} Parsed */

/**
 * @param {Parsed} parsed
 * @param {string} source
 */
function addLine(parsed, source) {
  if (!source) {
    return void parsed.blocks.push({ kind: "line", quoted: parsed.quotesRest, indent: 0, label: "", spans: [] });
  }
  const rest = parsed.quotesRest ? null : QUOTE_REST.exec(source);
  const sign = rest ?? QUOTE.exec(source);
  parsed.quotesRest ||= rest !== null;
  const quoted = parsed.quotesRest || sign !== null;
  const line = sign ? source.slice(sign[0].length) : source;
  const item = ITEM.exec(line);
  const content = item ? line.slice(item[0].length) : line;
  if (item && !RULE.test(content)) {
    const indent = item[1].replaceAll("\t", "    ").length;
    parsed.blocks.push({ kind: "item", quoted, indent, label: item[2] ?? "", spans: spansOf(content) });
  } else {
    const row = line.includes("|") && { source: line };
    parsed.blocks.push({ kind: "line", quoted, indent: 0, label: "", spans: spansOf(line), ...row });
  }
}

/**
 * @param {Parsed} parsed
 * @param {string} source The text between the fences.
 * @param {boolean} isInQuote
 */
function addCode(parsed, source, isInQuote) {
  let lines = source.split("\n");
  if (isInQuote) lines = lines.map((line, place) => place ? line.replace(QUOTE, "") : line);
  if (lines.length > 1 && /^ *$/.test(lines[lines.length - 1])) lines.pop();
  const first = /^([\w#+]*) *$/.exec(lines[0])?.[1].toLowerCase();
  const hasHead = lines.length > 1 && first !== undefined && (first === "" || LANGUAGES.has(first));
  const spans = [span("code", literal(lines.slice(Number(hasHead)).join("\n")))];
  parsed.blocks.push({
    kind: "code",
    quoted: isInQuote || parsed.quotesRest,
    indent: 0,
    label: hasHead ? first : "",
    spans,
  });
}

/**
 * The next code block from an index on. Four backticks may enclose three.
 * @param {string} text
 * @param {number} from
 */
export function nextFence(text, from) {
  const start = text.indexOf("```", from);
  if (start < 0) return null;
  for (const fence of ["````", "```"]) {
    let close = text.startsWith(fence, start) ? text.indexOf(fence, start + fence.length + 1) : -1;
    if (close < 0) continue;
    while (text[close + fence.length] === "`") close++;
    return { start, code: text.slice(start + fence.length, close), end: close + fence.length };
  }
  return null;
}

/**
 * @param {string} stored
 * @returns {Block[]}
 */
export function parse(stored) {
  const text = stored.replaceAll("\r\n", "\n");
  /** @type {Parsed} */
  const parsed = { blocks: [], quotesRest: false };
  for (let done = 0;;) {
    const fence = nextFence(text, done);
    const lines = text.slice(done, fence?.start).split("\n");
    // The rest of a fence's line is no line of its own if it is empty, or only the sign of a quote.
    const last = lines[lines.length - 1];
    const isInQuote = fence !== null && QUOTE.test(last);
    if (fence && /^ *$/.test(last.replace(QUOTE, ""))) lines.pop();
    if (done > 0 && /^ *$/.test(lines[0] ?? "")) lines.shift();
    for (const line of lines) addLine(parsed, line);
    if (!fence) return parsed.blocks;
    addCode(parsed, fence.code, isInQuote);
    done = fence.end;
  }
}

/** The kept conversations have up to 1,300 messages. */
const CACHED_LENGTH_MAX = 400_000;
/** An entry costs as much as this many characters. */
const ENTRY_LENGTH = 100;
/** The text that was asked for last is the last. @type {Map<string, Block[]>} */
const cache = new Map();
let cachedLength = 0;
let parses = 0;

/** For tests: how many texts `partsOf` has parsed. */
export const countParses = () => parses;

/** A text that cannot be parsed becomes one plain line. @param {string} text @returns {Block[]} */
function parseShown(text) {
  parses += 1;
  try {
    const blocks = parse(text);
    for (const block of blocks) block.spans = asShown(block.spans);
    return blocks;
  } catch (error) {
    console.error(error);
    return [{ kind: "line", quoted: false, indent: 0, label: "", spans: [span("text", text)] }];
  }
}

/**
 * Like `parse` with `asShown`. It remembers recent texts, because a row, its label and the counts all ask. Do not change the result.
 * @param {string} text
 */
export function partsOf(text) {
  const blocks = cache.get(text) ?? parseShown(text);
  if (!cache.delete(text)) cachedLength += text.length + ENTRY_LENGTH;
  cache.set(text, blocks);

  while (cachedLength > CACHED_LENGTH_MAX) {
    const [oldest] = cache.keys();
    cache.delete(oldest);
    cachedLength -= oldest.length + ENTRY_LENGTH;
  }
  return blocks;
}
