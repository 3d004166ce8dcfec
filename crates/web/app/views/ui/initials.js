// The letters and the colour of an avatar without a picture.

const HUES = 10;
const LETTER = /[\p{L}\p{N}]\p{M}*/gu;

/** A user keeps the hue on every device and after a change of name. @param {string} handle */
export function hue(handle) {
  let hash = 0x811c9dc5;
  for (let at = 0; at < handle.length; at += 1) hash = Math.imul(hash ^ handle.charCodeAt(at), 0x01000193);
  return (hash >>> 8) % HUES;
}

/** The first letters of the first and the last word, or two letters of a single word. @param {string} name */
export function initials(name) {
  const words = name.split(/[\s._-]+/).map((word) => word.match(LETTER) ?? []).filter((letters) => letters.length);
  if (!words.length) return [...name.trim()][0] ?? "?";
  // A name in Han letters begins with the family name, which people use alone.
  const letters = words.length > 1 && !/\p{sc=Han}/u.test(words[0][0] ?? "")
    ? [words[0][0], words[words.length - 1][0]]
    : words[0].slice(0, 2);
  // The capital of "ß" has two letters.
  return letters.map((letter = "") => letter.toUpperCase().length > letter.length ? letter : letter.toUpperCase()).join(
    "",
  );
}
