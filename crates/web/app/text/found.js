// Finds the words of a search in a text, by the server's rules. Mirrors `crates/text/src/fold.rs` and `crates/text/src/loose.rs`.

import { isLetter, isUnspaced, letterAt, letterBefore } from "./letters.js";

/** Accents, the vowel signs of Hebrew and Arabic, and invisible characters. Other marks are letters of their script. */
const IGNORED = new RegExp(
  "[\\u0300-\\u036f\\u0591-\\u05bd\\u05bf\\u05c1\\u05c2\\u05c4\\u05c5\\u05c7\\u0610-\\u061a\\u0640\\u064b-\\u065f" +
    "\\u0670\\u06d6-\\u06ed\\u1ab0-\\u1aff\\u1dc0-\\u1dff\\xad\\u200b-\\u200f\\u2060\\ufe00-\\ufe0f]",
  "g",
);
/** Letters that no normal form takes apart, and the apostrophes of phones. @type {Record<string, string>} */
const PLAIN = { ς: "σ", ł: "l", ø: "o", đ: "d", ð: "d", ħ: "h", ŧ: "t", æ: "ae", œ: "oe", þ: "th" };
export const QUOTES = '"\u201c-\u201f\u00ab\u00bb\u2039\u203a\u3008-\u300f\u301d-\u301f\uff02\uff62\uff63';
/** Stands before a loose word, which is not folded. No folded word has this character. */
const LOOSE = "\t";
const FITS_INSIDE = /^[\p{L}\p{M}]{5,}$/u;
const TERM = new RegExp(`[${QUOTES}]([^${QUOTES}]*)[${QUOTES}]?|(\\S+)`, "g");

/**
 * A text without case and accents, and with one blank for each run of white space.
 * @param {string} text
 */
export function fold(text) {
  // The way through upper case does what Unicode's case folding does: `ß` becomes `ss`.
  const lower = text.normalize("NFKD").replace(IGNORED, "").toLowerCase().toUpperCase().toLowerCase();
  return lower.replace(/[ςłøđðħŧæœþ‘’ʼ]/g, (letter) => PLAIN[letter] ?? "'").replace(/\p{White_Space}+/gu, " ");
}

/**
 * Drops the signs of a sentence around a word, as the gateway does.
 * @param {string} word
 */
function withoutPunctuation(word) {
  const bare = word.replace(/^[(*]+|[,.;:!?*、。]+$/g, "");
  return /[\p{L}\p{N}]/u.test(bare) ? (bare.includes("(") ? bare : bare.replace(/\)+$/, "")) : word;
}

/**
 * The folded words and phrases of a search. The caller removes its filters first.
 * @param {string} query
 */
export function wordsOf(query, isLoose = false) {
  const words = [...query.matchAll(TERM)].map(([, phrase, word]) => {
    if (phrase !== undefined) return fold(phrase).trim();
    const folded = withoutPunctuation(fold(word));
    return isLoose && folded ? LOOSE + word : folded;
  });
  return words.filter(Boolean);
}

/**
 * The folded text, and for each of its code units the index in the original.
 * @param {string} text
 * @param {(text: string) => string} form
 */
function foldedWithPlaces(text, form) {
  /** @type {Map<string, string>} */
  const known = new Map();
  const places = [];
  let folded = "";
  let last = "";
  let place = 0;
  for (const letter of text) {
    const plain = known.get(letter) ?? form(letter);
    known.set(letter, plain);
    if (plain && (plain !== " " || last !== " ")) {
      folded += last = plain;
      while (places.length < folded.length) places.push(place);
    }
    place += letter.length;
  }
  places.push(place);
  return { folded, places };
}

/** @param {string} letter */
const separates = (letter) => !isLetter(letter) || isUnspaced(letter);

/** Like `fold`, with ae, oe and ue for the umlauts. @param {string} text */
const spelled = (text) => fold(text.normalize("NFC").replace(/[äöü]/gi, "$&e"));

/**
 * The start and end of each hit, in order and without overlaps. A word is found where a word of the text begins with it.
 * @param {string} text
 * @param {string[]} words
 */
export function hits(text, words) {
  const loose = words.filter((word) => word.startsWith(LOOSE));
  const all = [...hitsInForm(text, words, fold), ...hitsInForm(text, loose, spelled)];

  /** @type {[number, number][]} */
  const merged = [];
  for (const hit of all.sort((one, other) => one[0] - other[0])) {
    const last = merged.at(-1);
    if (last && hit[0] < last[1]) last[1] = Math.max(last[1], hit[1]);
    else merged.push(hit);
  }
  return merged;
}

/** A long loose word is also found inside another. @param {string} word @param {(text: string) => string} form */
function sought(word, form) {
  if (!word.startsWith(LOOSE)) return { word, mayBeInside: false };
  const typed = word.slice(LOOSE.length);
  return { word: withoutPunctuation(form(typed)), mayBeInside: FITS_INSIDE.test(withoutPunctuation(fold(typed))) };
}

/** @param {string} text @param {string[]} words @param {(text: string) => string} form */
function hitsInForm(text, words, form) {
  if (!words.length) return [];
  const wanted = words.map((word) => sought(word, form));
  const { folded, places } = foldedWithPlaces(text, form);
  const begins = (/** @type {number} */ at) => separates(letterAt(folded, at)) || separates(letterBefore(folded, at));

  /** @type {[number, number][]} */
  const found = [];
  for (let at = 0; at < folded.length; at++) {
    let length = 0;
    for (const { word, mayBeInside } of wanted) {
      if (word.length > length && folded.startsWith(word, at) && (mayBeInside || begins(at))) length = word.length;
    }
    if (!length) continue;
    let end = at + length;
    while (places[end] === places[end - 1]) end++;
    found.push([places[at], places[end]]);
    at = end - 1;
  }
  return found;
}

/**
 * The text in pieces. Every second piece is a hit.
 * @param {string} text
 * @param {string[]} words
 */
export function pieces(text, words) {
  const cuts = [0, ...hits(text, words).flat()];
  return cuts.map((cut, place) => text.slice(cut, cuts[place + 1]));
}
