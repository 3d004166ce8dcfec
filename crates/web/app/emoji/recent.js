// The emoji that this browser's user chose last, and their skin tone.

import { kept } from "../store/keep.js";
import { COMMON } from "./emoji.js";

const RECENT_MAX = 8;
/** The quick reactions that have a skin tone. */
const HANDS = ["+1", "pray"];

const recent = kept("reactions", /** @type {string[]} */ ([]));

/** Slack's number: 1 is the yellow default, and 2 to 6 go from light to dark. */
export const skinTone = kept("skin-tone", 1);

/** @param {string} name */
const base = (name) => name.split("::")[0];

/** The latest choices first, then common emoji. */
export function oftenUsed() {
  const common = [...COMMON.keys()].filter((name) => !recent.value.some((one) => base(one) === name));
  return [...recent.value, ...common].slice(0, RECENT_MAX);
}

/** People click these without looking, so no use moves them. @param {number} count */
export const quickNames = (count) =>
  [...COMMON.keys()].slice(0, count).map((name) =>
    skinTone.value > 1 && HANDS.includes(name) ? `${name}::skin-tone-${skinTone.value}` : name
  );

/** @param {string} name */
export function noteUse(name) {
  recent.value = [name, ...recent.value.filter((one) => base(one) !== base(name))].slice(0, RECENT_MAX);
}
