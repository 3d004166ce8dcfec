// Small pieces of the conversation's sentences.

/** "1 reply", "3 replies". @param {number} count @param {string} one @param {string} [many] */
export const counted = (count, one, many = `${one}s`) => `${count.toLocaleString()} ${count === 1 ? one : many}`;

/** "Ann, Tom and 3 more". @param {string[]} names @param {number} [count] of all, if `names` has only the first ones */
export function listed(names, count = names.length) {
  const all = count > names.length ? [...names, `${count - names.length} more`] : names;
  return all.length > 1 ? `${all.slice(0, -1).join(", ")} and ${all.at(-1)}` : all.join("");
}
