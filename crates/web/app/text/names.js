// Reads typed names: `@ada`, `#general` and `:tada:`. Mirrors `crates/text/src/names.rs`.

/** @import { Span } from "./parts.js" */
import { EMOJI_LETTER } from "./emoji-names.js";
import { isOfWord, letterAt, letterBefore, matchAt } from "./letters.js";
import { span } from "./parts.js";

const NAME_MAX = 80;
const HANDLE = /[\w.-]+/y;
const CHANNEL = /[a-z0-9][\w-]*/iy;
/** In scripts without spaces, an address follows a word at once. Its scheme ends no name. */
const EMOJI = new RegExp(`:[a-z0-9_+-]{1,80}:|:${EMOJI_LETTER}{1,80}:(?![/][/])`, "uy");
const SKIN_TONE = /:skin-tone-[2-6](?:-[2-6])?:/y;
/** A name that goes on like this is a package or an address: `@ada/tools`, `@ada@social.example`. */
const PATH = /[/@][a-z0-9]/iy;

/**
 * The mention or channel whose sign is at an index. The span's text is as long as its source.
 * @param {string} line
 * @param {number} at
 * @param {boolean} isItalic Whether an underscore waits for its closing sign.
 * @param {boolean} followsName Whether a name ends one character before the sign, as in `@ada/@bob`.
 * @returns {Span | null}
 */
export function nameAt(line, at, isItalic, followsName) {
  const before = letterBefore(line, at);
  if (isOfWord(before) || (before === "/" && !followsName) || (before === "_" && !isItalic)) return null;
  const isChannel = line[at] === "#";
  // `&#42;` is an entity.
  if (isChannel && before === "&") return null;
  const whole = matchAt(isChannel ? CHANNEL : HANDLE, line, at + 1);
  const trailing = isItalic ? ".-_" : ".-";
  let length = whole.length;
  while (length > 0 && trailing.includes(whole[length - 1])) length--;
  const end = at + 1 + length;
  if (length === 0 || length > NAME_MAX || isOfWord(letterAt(line, end)) || matchAt(PATH, line, end)) return null;
  const name = whole.slice(0, length).toLowerCase();
  const kind = isChannel ? "channel" : ["here", "channel", "everyone"].includes(name) ? "group" : "mention";
  return span(kind, line.slice(at, end), name);
}

/**
 * The emoji whose first colon is at an index. The span's text is its source.
 *
 * A name between two words is technical text, as in `root:x:0`. Only a longer name may touch one word.
 * @param {string} line
 * @param {number} at
 * @returns {Span | null}
 */
export function emojiAt(line, at) {
  const name = matchAt(EMOJI, line, at);
  if (!name) return null;
  const whole = name + matchAt(SKIN_TONE, line, at + name.length);
  const end = at + whole.length;
  const goesOn = line[end] === ":" ? !matchAt(EMOJI, line, end) && isOfWord(letterAt(line, end + 1)) : false;
  const touched = Number(isOfWord(letterBefore(line, at))) + Number(goesOn || isOfWord(letterAt(line, end)));
  const isLong = name === ":+1:" || /[^ -~]/.test(name) ||
    (name.length >= 5 && (/[g-z]/.test(name) || letterBefore(line, at) === " "));
  return touched > Number(isLong) ? null : span("emoji", whole, whole.slice(1, -1));
}
