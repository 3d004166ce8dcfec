// Finds the words of a search in a text, by the server's rules. Mirrors `crates/text/src/fold.rs`.

import { isLetter, isUnspaced, letterAt, letterBefore } from "./letters.js";

/** Accents, the vowel signs of Hebrew and Arabic, and invisible characters. Other marks are letters of their script. */
const IGNORED = new RegExp(
  "[\\u0300-\\u036f\\u0591-\\u05bd\\u05bf\\u05c1\\u05c2\\u05c4\\u05c5\\u05c7\\u0610-\\u061a\\u0640\\u064b-\\u065f" +
    "\\u0670\\u06d6-\\u06ed\\u1ab0-\\u1aff\\u1dc0-\\u1dff\\xad\\u200b-\\u200f\\u2060\\ufe00-\\ufe0f]",
  "g",
);
/** Letters that no normal form takes apart, and the apostrophes of phones. @type {Record<string, string>} */
const PLAIN = { ς: "σ", ł: "l", ø: "o", đ: "d", ð: "d", ħ: "h", ŧ: "t", æ: "ae", œ: "oe", þ: "th" };
export const QUOTES = '"\u201c-\u201f\u00ab\u00bb';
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
export function wordsOf(query) {
  const words = [...query.matchAll(TERM)].map(([, phrase, word]) => {
    if (phrase !== undefined) return fold(phrase).trim();
    return withoutPunctuation(fold(word));
  });
  return words.filter(Boolean);
}

/**
 * The folded text, and for each of its code units the index in the original.
 * @param {string} text
 */
function foldedWithPlaces(text) {
  /** @type {Map<string, string>} */
  const known = new Map();
  const places = [];
  let folded = "";
  let last = "";
  let place = 0;
  for (const letter of text) {
    const plain = known.get(letter) ?? fold(letter);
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

/**
 * The start and end of each hit, in order and without overlaps. A word is found where a word of the text begins with it.
 * @param {string} text
 * @param {string[]} words
 */
export function hits(text, words) {
  if (!words.length) return [];
  const { folded, places } = foldedWithPlaces(text);
  /** @type {[number, number][]} */
  const found = [];
  for (let at = 0; at < folded.length; at++) {
    let length = 0;
    for (const word of words) if (word.length > length && folded.startsWith(word, at)) length = word.length;
    if (!length || !(separates(letterAt(folded, at)) || separates(letterBefore(folded, at)))) continue;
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
