// The content of the emoji picker: its sections, and the way of the arrow keys through them.

import { plural, t } from "../lib/language.js";
import { isEmojiName, normalName } from "../text/emoji-names.js";
import { COMMON } from "./emoji.js";
import { bestFirst, findEmoji, findNames } from "./search.js";
import { pictureIn, withTone } from "./table.js";

/** @import { IconName } from "../lib/icons.js" */
/** @import { CustomEmoji } from "../api/types.js" */
/** @import { Emoji, Table } from "./table.js" */
/** A name that no emoji has is `isUnknown`. The team's emoji lack a picture. @typedef {{ name: string, title: string, picture?: string, isUnknown?: boolean }} Cell */
/** @typedef {{ often: string[], tone: number, custom?: Map<string, CustomEmoji> }} Habits */
/** @typedef {{ title: string, icon: IconName, cells: Cell[] }} Section */
/** The numbers of a section, and of a cell in it. @typedef {[number, number]} Spot */

export const COLUMNS = 8;
const HITS_MAX = 200;
/** Each of the team's emoji is a picture to load. The search finds the others. */
const TEAM_MAX = 400;

/** By their names in the table. @type {Record<string, [string, IconName]>} */
const CATEGORIES = {
  "Smileys & Emotion": [t("Smileys|emoji category"), "smile"],
  "People & Body": [t("People|emoji category"), "person"],
  "Animals & Nature": [t("Nature|emoji category"), "leaf"],
  "Food & Drink": [t("Food|emoji category"), "cup"],
  "Travel & Places": [t("Places|emoji category"), "globe"],
  Activities: [t("Activities|emoji category"), "bolt"],
  Objects: [t("Objects|emoji category"), "bulb"],
  Symbols: [t("Symbols|emoji category"), "hash"],
  Flags: [t("Flags|emoji category"), "flag"],
};

/** @param {Table} table @param {Emoji} emoji @param {number} tone @returns {Cell} */
function cellOf(table, emoji, tone) {
  // The first name keeps `thumbsup` and `+1` in one reaction.
  const name = withTone(emoji, emoji.names[0], tone);
  return { name, title: emoji.title, picture: pictureIn(table, name) };
}

/** An alias gives the cell of its emoji, so that both names make one reaction. @param {Table | undefined} table @param {Habits} habits @param {string} given @returns {Cell[]} */
function cellsNamed(table, { tone, custom }, given) {
  const name = custom?.get(given)?.alias_of ?? given;
  const emoji = table?.byName.get(name.split("::")[0]);
  if (table && emoji) return [cellOf(table, emoji, tone)];
  if (COMMON.has(name)) return [{ name, title: name, picture: COMMON.get(name) }];
  return custom?.has(name) ? [{ name, title: name.replace(/(?<=.)[_-]/g, " ") }] : [];
}

/** @param {Table | undefined} table @param {Habits} habits @returns {Section[]} */
export function allSections(table, habits) {
  const { often, tone, custom } = habits;
  const cellsOf = (/** @type {string[]} */ names) => names.flatMap((name) => cellsNamed(table, habits, name));
  const own = [...custom?.values() ?? []].filter(({ picture }) => picture).map(({ name }) => name).sort();
  const title = own.length > TEAM_MAX
    ? plural(
      TEAM_MAX,
      "Your team: the first {count}. Type to find more",
      "Your team: the first {count}. Type to find more",
    )
    : t("Your team");
  /** @type {Section[]} */
  const team = own.length ? [{ title, icon: "company", cells: cellsOf(own.slice(0, TEAM_MAX)) }] : [];
  const categories = !table ? [] : Object.entries(CATEGORIES).map(([category, [title, icon]]) => {
    const cells = table.all.filter((one) => one.category === category).map((one) => cellOf(table, one, tone));
    return { title, icon, cells };
  });
  return [{ title: t("Often used"), icon: "clock", cells: cellsOf(often.slice(0, COLUMNS)) }, ...team, ...categories];
}

/**
 * @param {Table | undefined} table
 * @param {Habits} habits
 * @param {string} text
 * @param {boolean} anyName
 * @returns {Section[]}
 */
export function foundSections(table, habits, text, anyName) {
  const standard = table ? findEmoji(table, text, habits.often) : [];
  const hits = [...standard, ...findNames([...habits.custom?.keys() ?? []], text)].sort(bestFirst).slice(0, HITS_MAX);
  const found = hits.flatMap(({ name }) => cellsNamed(table, habits, name));
  const cells = [...new Map(found.map((cell) => [cell.name, cell])).values()];
  const name = normalName(text.trim()).replace(/^:|:$/g, "").replace(/\s+/g, "_");
  const picture = table ? pictureIn(table, name) : COMMON.get(name);
  const isOffered = !cells.length && (picture || anyName && isEmojiName(name));
  if (isOffered) cells.push({ name, title: name, picture, isUnknown: !picture });
  return cells.length ? [{ title: t("Results"), icon: "search", cells }] : [];
}

/**
 * The marked spot, which Enter takes. A name that no emoji has must be chosen on purpose, because it may be any words.
 * @param {Section[]} sections
 * @param {Spot | null} chosen with an arrow key or the pointer
 * @returns {Spot | undefined}
 */
export function markedIn(sections, chosen) {
  const first = sections[0]?.cells[0];
  return chosen ?? (first && !first.isUnknown ? [0, 0] : undefined);
}

/**
 * The spot after an arrow key. Up and Down keep the column where the next row has it.
 * @param {Section[]} sections
 * @param {Spot} spot
 * @param {number} step 1 or `COLUMNS`, or their negatives.
 * @returns {Spot}
 */
export function moved(sections, [section, cell], step) {
  const last = (/** @type {number} */ index) => sections[index].cells.length - 1;
  const rowOf = (/** @type {number} */ index) => Math.floor(index / COLUMNS);
  const isRow = Math.abs(step) === COLUMNS;
  const next = cell + step;
  if (next >= 0 && (isRow ? rowOf(next) <= rowOf(last(section)) : next <= last(section))) {
    return [section, Math.min(next, last(section))];
  }
  const other = section + Math.sign(step);
  if (!sections[other]?.cells.length) return [section, cell];
  const [first, final] = isRow ? [cell % COLUMNS, rowOf(last(other)) * COLUMNS + cell % COLUMNS] : [0, last(other)];
  return [other, Math.min(step > 0 ? first : final, last(other))];
}
