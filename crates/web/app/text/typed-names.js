// Turns names that are typed as the web app shows them, such as `@Inês Carvalho`, into mentions of usernames.

import { fold } from "./found.js";
import { isLetter, isOfWord, isUnspaced, letterAt } from "./letters.js";
import { mentioned } from "./plain.js";

/** @typedef {{ handle: string, display_name?: string | null, disabled?: boolean }} Named */
/** `at` is the index of the sign, and `word` the word behind it. @typedef {{ at: number, word: string }} Typed */

const SIGN = /[@＠]([\p{L}\p{N}][\p{L}\p{M}\p{N}_.-]*|_[\w.-]+)/gu;
/** The slash in `@Ada Lovelace/@bob`, which separates two mentions once the first is a username. */
const BETWEEN_NAMES = /(@[\p{L}\p{M}]+(?: [\p{L}\p{M}]+){1,2})\/(?=@)/gu;
const GROUP = /^(?:here|channel|everyone)$/i;
/** Behind a username, this would become a part of it, or make it a path. */
const GOES_ON = /^(?:[._-]+|[/@])[a-z0-9]/i;
/** Many Chinese names begin with the same character, so it names nobody if another one follows. */
const HAN = /^\p{Script=Han}{2}/u;
const MENTIONABLE = /^[\w.-]*\w$/;
/** A full name has at most 80 characters, and each may be typed as a letter and an accent. */
const NAME_LENGTH_MAX = 160;

/** A script without blanks may follow a username directly. @param {string} letters */
function firstWord(letters) {
  const all = [...letters];
  const end = isOfWord(all[0]) ? all.findIndex((letter) => isLetter(letter) && !isOfWord(letter)) : -1;
  return (end < 0 ? letters : all.slice(0, end).join("")).replace(/[._-]+$/, "");
}

/**
 * The places at which a username would be a mention: not in code, in a link, or in an address.
 * @param {string} text
 * @returns {Typed[]}
 */
export function typedNames(text) {
  /** @type {Typed[]} */
  const all = [];
  // The parser decides. It gets the text with a number in the place of each word.
  const numbered = text.replace(BETWEEN_NAMES, "$1 ").replace(SIGN, (whole, letters, at) => {
    const word = firstWord(letters);
    return !word || GROUP.test(word) ? whole : `@${all.push({ at, word }) - 1}${letters.slice(word.length)}`;
  });
  return mentioned(numbered).flatMap((number) => all[Number(number)] ?? []);
}

/** Each length at which a name could end, by the folded text up to there. @param {string} line @param {string} word its first */
function endsIn(line, word) {
  /** @type {Map<string, number>} */
  const ends = new Map();
  for (let end = isOfWord(letterAt(word, 0)) ? word.length : 1; end <= line.length; end++) {
    const isEnd = !isOfWord(letterAt(line, end)) && !GOES_ON.test(line.slice(end)) && !(end === 1 && HAN.test(line));
    const name = isEnd && fold(line.slice(0, end));
    if (name && !ends.has(name)) ends.set(name, end);
  }
  return ends;
}

/** The username, the full name and the first name, folded. @param {Named} person */
function namesOf({ handle, display_name }) {
  const full = fold(display_name ?? "").trim();
  return [fold(handle), full, full.split(" ")[0], isUnspaced(full) ? full.replaceAll(" ", "") : ""];
}

/**
 * The people with the longest name that begins a line. A username, as a suggestion writes it, beats a first name.
 * @param {string} line @param {string} word @param {{ person: Named, names: string[] }[]} known
 */
function longestMatch(line, word, known) {
  const ends = endsIn(line, word);
  const lengths = known.map(({ names }) => Math.max(...names.map((name) => ends.get(name) ?? 0)));
  const length = lengths.reduce((most, one) => Math.max(most, one), 0);
  const longest = known.filter((_, place) => length && lengths[place] === length).map(({ person }) => person);
  // The name of a removed person must not fall back to somebody with the same first name.
  const found = longest.filter(({ disabled }) => !disabled);
  const owner = known.find(({ person }) => person.handle === word)?.person;
  if (!owner || (length > word.length && found.includes(owner))) return { length, found };
  if (length <= word.length || !found.length) return { length: word.length, found: [owner] };
  // Anybody can choose the name "ada please", and must not get the mentions of ada.
  return { length, found: [owner, ...found] };
}

/**
 * `unknown` has the words that name nobody, and `ambiguous` the names of several people. Both stay as they were typed.
 * @param {string} text
 * @param {Named[]} people
 */
export function withUsernames(text, people) {
  const result = {
    text: "",
    unknown: /** @type {string[]} */ ([]),
    ambiguous: /** @type {{ name: string, handles: string[] }[]} */ ([]),
  };
  const typed = typedNames(text);
  const mentionable = typed.length ? people.filter(({ handle }) => MENTIONABLE.test(handle)) : [];
  const known = mentionable.map((person) => ({ person, names: namesOf(person) }));
  let done = 0;
  for (const { at, word } of typed) {
    if (at < done) continue;
    const [line] = text.slice(at + 1, at + 1 + NAME_LENGTH_MAX).split("\n");
    const { length, found } = longestMatch(line, word, known);
    const handles = found.map(({ handle }) => handle).sort();
    if (handles.length > 1) result.ambiguous.push({ name: line.slice(0, length), handles });
    // `@5pm` is a time.
    else if (!handles.length && !/^\d/.test(word)) result.unknown.push(length ? line.slice(0, length) : word);
    if (handles.length !== 1) continue;
    result.text += text.slice(done, at + 1) + handles[0];
    done = at + 1 + length;
  }
  result.text += text.slice(done);
  return result;
}
