// Finds emoji by what a person has typed, the best match first.

import { normalName } from "../text/emoji-names.js";

/** @import { Emoji, Table } from "./table.js" */

const NO_MATCH = 5;

/** @param {string} text */
const spaced = (text) => text.toLowerCase().replace(/(?<=.)[_\s-]+/g, " ");

/**
 * @param {string} name
 * @param {string} typed Both have spaces between their words.
 * @returns {number}
 */
function rankOf(name, typed) {
  if (name === typed) return 0;
  if (name.startsWith(typed)) return 1;
  if (name.includes(` ${typed}`)) return 2;
  return name.includes(typed) ? 4 : NO_MATCH;
}

/** @param {string} text */
const typedIn = (text) => spaced(normalName(text.trim()).replace(/^:|:$/g, ""));

/** @typedef {{ name: string, rank: number }} Hit */

/** @param {Hit} one @param {Hit} other */
export const bestFirst = (one, other) => one.rank - other.rank || one.name.length - other.name.length;

/** For emoji that have nothing but a name. The ranks are those of `findEmoji`. @param {string[]} names @param {string} text */
export function findNames(names, text) {
  const typed = typedIn(text);
  const ranked = names.map((name) => ({ name, rank: rankOf(spaced(name), typed) }));
  return ranked.filter(({ rank }) => rank < NO_MATCH).sort(bestFirst);
}

/**
 * The order: the exact name, favourites, names that begin so, names with such a word, descriptions with such a word,
 * other names that contain the text. A shorter name is the closer one. Each hit comes with the name that matched.
 * @param {Table} table
 * @param {string} text
 * @param {string[]} favourites
 * @returns {{ emoji: Emoji, name: string, rank: number, isInside: boolean }[]}
 */
export function findEmoji(table, text, favourites = []) {
  const typed = typedIn(text);
  const liked = new Set(favourites.map((name) => table.byName.get(name.split("::")[0])));
  const hits = [];
  for (const emoji of table.all) {
    // deno-lint-ignore texts/untranslated
    if (emoji.category === "Component") continue;
    const ranks = emoji.names.map((name) => rankOf(spaced(name), typed));
    let rank = Math.min(...ranks);
    const name = emoji.names[ranks.indexOf(rank)];
    if (rank > 3 && ` ${emoji.title}`.includes(` ${typed}`)) rank = 3;
    if (emoji.picture === typed) rank = 0;
    if (rank > 0 && rank < 3 && liked.has(emoji)) rank = 0.5;
    if (rank < NO_MATCH) hits.push({ emoji, name, rank, isInside: rank > 3 });
  }
  return hits.sort(bestFirst);
}
