// The pseudo-language. A text without brackets is untranslated, and a text without its last bracket is cut off.
// It must import nothing, because `main.js` waits for it.

const PLAIN = "aceinouyACEINOUY";
const ACCENTED = "áçéíñöüýÅÇÉÎÑÖÜÝ";
const GROWTH = 0.4;
const KEPT = /(\{\w+\}|<\/?\w+>)/;

/** Doubled vowels make the words longer, so lines still break between words. @param {string} text */
export function stretch(text) {
  const parts = text.split(KEPT);
  let missing = Math.round(parts.filter((_, at) => at % 2 === 0).join("").length * GROWTH) - 2;
  const accent = (/** @type {string} */ letter) =>
    (ACCENTED[PLAIN.indexOf(letter)] ?? letter).repeat(/[aeiouy]/.test(letter) && missing-- > 0 ? 2 : 1);
  const longer = parts.map((part, at) => at % 2 ? part : part.replace(/[a-z]/gi, accent)).join("");
  return `[${longer}${"·".repeat(Math.max(0, missing))}]`;
}
