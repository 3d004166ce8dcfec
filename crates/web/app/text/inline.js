// Splits one line into spans, in one pass. Mirrors `crates/text/src/inline.rs`.

/** @import { Span } from "./parts.js" */
import { angleAt, literal } from "./angles.js";
import { isBlank, isOfWord, letterAt, letterBefore, unescaped, withSigns } from "./letters.js";
import { bareLinkEnd, labelledLinkAt } from "./links.js";
import { emojiAt, nameAt } from "./names.js";
import { BOLD, ITALIC, span, STRUCK } from "./parts.js";

/** The runs of signs that emphasize. `__` is missing, because of names such as `__init__`. */
const RUNS = ["*", "**", "***", "_", "~", "~~"];
const STYLES = [BOLD, BOLD, BOLD | ITALIC, ITALIC, STRUCK, STRUCK];
const UNDERSCORE = 3;
/** The characters at which markup can begin. */
const SIGN = /[*_~`<[@＠#:]|h(?=ttps?:)/gi;

/**
 * A stretch of the line that is not plain text. `run` is the index of a paired run of signs, or -1.
 * @typedef {{ start: number, end: number, spans: Span[] | null, run: number }} Token
 */

class Scanner {
  /**
   * @param {string} line
   * @param {boolean} isLabel The label of a link holds no links and no names.
   */
  constructor(line, isLabel) {
    this.line = line;
    this.isLabel = isLabel;
    /** @type {Token[]} */
    this.tokens = [];
    /** For each run, the token that waits for its closing run. @type {(Token | null)[]} */
    this.open = RUNS.map(() => null);
    this.hasDoubleTicks = true;
    /** The last colon that began no emoji, and the end of the last name. */
    this.colon = -1;
    this.nameEnd = -2;
  }

  /**
   * @param {number} start
   * @param {number} end
   * @param {Span[]} spans
   */
  add(start, end, spans) {
    this.tokens.push({ start, end, spans, run: -1 });
    return end;
  }

  /** @param {number} at */
  runEnd(at) {
    let end = at + 1;
    while (this.line[end] === this.line[at]) end++;
    return end;
  }

  /** @param {number} start */
  emphasis(start) {
    const end = this.runEnd(start);
    const run = RUNS.indexOf(this.line.slice(start, end));
    if (run < 0) return end;
    const before = letterBefore(this.line, start);
    const after = letterAt(this.line, end);
    const opening = this.open[run];
    if (opening && !isBlank(before) && !isOfWord(after)) {
      opening.run = run;
      this.open[run] = null;
      this.tokens.push({ start, end, spans: null, run });
    } else if (!isBlank(after) && !isOfWord(before) && !isTechnical(before, end - start, after)) {
      this.tokens.push(this.open[run] = { start, end, spans: null, run: -1 });
    }
    return end;
  }

  /** @param {number} start */
  code(start) {
    const inner = this.runEnd(start);
    const ticks = inner - start;
    if (ticks > 2 || (ticks === 2 && !this.hasDoubleTicks)) return inner;
    const close = this.line.indexOf("`".repeat(ticks), inner);
    if (close >= 0) return this.add(start, close + ticks, [span("code", literal(this.line.slice(inner, close)))]);
    if (ticks === 2) this.hasDoubleTicks = false;
    return inner;
  }

  /** @param {number} start */
  angle(start) {
    const found = angleAt(this.line, start);
    if (!found) return 0;
    const { text, link } = found.span;
    if (this.isLabel) return this.add(start, found.end, [span("text", text)]);
    return this.add(start, found.end, link && found.label ? labelled(found.label, link) : [found.span]);
  }

  /** @param {number} start */
  labelledLink(start) {
    const found = labelledLinkAt(this.line, start);
    return found ? this.add(start, found.end, labelled(found.label, found.link)) : 0;
  }

  /** @param {number} start */
  bareLink(start) {
    const end = bareLinkEnd(this.line, start, RUNS.filter((_, run) => this.open[run]).join(""));
    const address = unescaped(this.line.slice(start, end));
    return end && this.add(start, end, [span("text", address, "", this.isLabel ? "" : address)]);
  }

  /** @param {number} start */
  name(start) {
    const found = nameAt(this.line, start, this.open[UNDERSCORE] !== null, this.nameEnd === start - 1);
    return found ? this.nameEnd = this.add(start, start + found.text.length, [found]) : 0;
  }

  /** @param {number} start */
  emoji(start) {
    // A second colon in a word shows technical text, such as `fe80::a:b:`.
    if (this.colon >= 0 && this.line.slice(this.colon, start).includes(" ")) this.colon = -1;
    const found = this.colon < 0 ? emojiAt(this.line, start) : null;
    if (found) return this.add(start, start + found.text.length, [found]);
    this.colon = start;
    return 0;
  }

  /**
   * Reads the markup at an index. Returns the index behind it, or 0 if there is none.
   * @param {number} at
   */
  read(at) {
    const sign = this.line[at];
    if (sign === "*" || sign === "_" || sign === "~") return this.emphasis(at);
    if (sign === "`") return this.code(at);
    if (sign === "<") return this.angle(at);
    if (sign === ":") return this.emoji(at);
    if (sign === "h" || sign === "H") return this.bareLink(at);
    if (this.isLabel) return 0;
    return sign === "[" ? this.labelledLink(at) : this.name(at);
  }
}

/**
 * Whether a run of signs between these characters belongs to a path, a pattern or a call, such as `count(*)`.
 * @param {string} before
 * @param {number} length
 * @param {string} after
 */
function isTechnical(before, length, after) {
  return "/\\.=^$".includes(before) || ")],;".includes(after) || (length > 1 && after === "/");
}

/**
 * The spans of a link. A label that repeats the address has no markup.
 * @param {string} label
 * @param {string} link
 */
function labelled(label, link) {
  const spans = link.endsWith(unescaped(label)) ? [span("text", unescaped(label))] : spansOf(label, true);
  for (const one of spans) one.link = link;
  return spans;
}

/**
 * The markup of a line with its places.
 * @param {string} line
 * @returns {Token[]}
 */
export function tokensOf(line, isLabel = false) {
  /** @type {Scanner | undefined} */
  let scanner;
  for (let at = 0;;) {
    SIGN.lastIndex = at;
    if (!SIGN.test(line)) break;
    const sign = SIGN.lastIndex - 1;
    scanner ??= new Scanner(line, isLabel);
    at = scanner.read(sign) || sign + 1;
  }
  return scanner?.tokens ?? [];
}

/**
 * @param {string} line
 * @returns {Span[]}
 */
export function spansOf(line, isLabel = false) {
  return styled(line, tokensOf(line, isLabel));
}

/**
 * Gives each span the style of the runs around it. A run without a partner stays text.
 * @param {string} line
 * @param {Token[]} tokens
 */
function styled(line, tokens) {
  /** @type {Span[]} */
  const spans = [];
  let done = 0;
  let active = 0;
  let style = 0;
  /** @param {Span} one */
  const push = (one) => {
    one.style |= style;
    spans.push(one);
  };
  for (const token of tokens) {
    if (!token.spans && token.run < 0) continue;
    if (token.start > done) push(span("text", unescaped(withSigns(line.slice(done, token.start)))));
    done = token.end;
    if (token.spans) token.spans.forEach(push);
    else {
      active ^= 1 << token.run;
      style = 0;
      for (let run = 0; active >> run; run++) if (active & (1 << run)) style |= STYLES[run];
    }
  }
  if (done < line.length) push(span("text", unescaped(withSigns(line.slice(done)))));
  return spans;
}
