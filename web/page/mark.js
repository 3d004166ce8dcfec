// Marks the words that a search looked for. The gateway finds words in any case, with and without accents, where a word begins with them.

import { h } from "./dom.js";

const fold = (text) => text.normalize("NFKD").replace(/[\u0300-\u036f]/g, "").toLowerCase().replaceAll("ς", "σ");

// The words of a search, without the conditions for author and channel.
export function wordsOf(typed) {
  const quote = '"\u201c-\u201f\u00ab\u00bb';
  const pieces = typed.matchAll(new RegExp(`[${quote}]([^${quote}]*)[${quote}]?|(\\S+)`, "g"));
  const words = [...pieces].map(([, phrase, word]) => phrase?.trim() ?? (/^(from|in):/i.test(word) ? "" : word));
  return words.filter(Boolean).map(fold);
}

function pattern(words) {
  // Where no blanks stand between words, a word is found anywhere.
  const isAnywhere = (word) => /^([^\p{L}\p{N}]|[\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{scx=Thai}\p{scx=Laoo}\p{scx=Mymr}\p{scx=Khmr}])/u.test(word);
  const plain = (word) => word.replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&");
  return new RegExp(words.map((word) => (isAnywhere(word) ? "" : "(?<![\\p{L}\\p{N}])") + plain(word)).join("|"), "gu");
}

// The text in pieces; every second one is to be marked.
function split(text, found) {
  let folded = "";
  const places = [];
  let place = 0;
  for (const letter of text) {
    const plain = fold(letter);
    folded += plain;
    places.push(...Array(plain.length).fill(place));
    place += letter.length;
  }
  places.push(text.length);
  const pieces = [];
  let end = 0;
  for (const { index, 0: hit } of folded.matchAll(found)) {
    const [from, to] = [places[index], places[index + hit.length]];
    pieces.push(text.slice(end, from), text.slice(from, to));
    end = to;
  }
  return [...pieces, text.slice(end)];
}

export function mark(element, words) {
  if (!words.length) return element;
  const found = pattern(words);
  const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  const nodes = [];
  while (walker.nextNode()) nodes.push(walker.currentNode);
  for (const node of nodes) node.replaceWith(...split(node.data, found).map((piece, i) => (i % 2 ? h("mark", null, piece) : piece)));
  return element;
}
