// The filters inside a typed search, such as `from:ada`. The text of the search is their only state.

/** @typedef {"from" | "in"} Filter */

/** A phrase in quotes is one piece, and never a filter. @param {string} query */
const piecesOf = (query) => query.match(/["“”„][^"“”„]*["“”„]?|\S+/g) ?? [];

/** @param {string} piece @param {Filter} filter */
const is = (piece, filter) => piece.toLowerCase().startsWith(`${filter}:`);

/** The value of a filter, without a leading `@` or `#`. @param {string} query @param {Filter} filter */
export const filterOf = (query, filter) =>
  piecesOf(query).find((piece) => is(piece, filter))?.slice(filter.length + 1).replace(/^[@#]/, "") || null;

/** Sets a filter, or removes it with null. @param {string} query @param {Filter} filter @param {string | null} value */
export function withFilter(query, filter, value) {
  const kept = piecesOf(query).filter((piece) => !is(piece, filter));
  // An open quote would swallow the filter.
  const closed = kept.map((piece) => /^["“”„][^"“”„]*$/.test(piece) ? `${piece}"` : piece);
  return [...closed, ...value ? [`${filter}:${value}`] : []].join(" ");
}

/** The search without its filters. @param {string} query */
export const withoutFilters = (query) => withFilter(withFilter(query, "from", null), "in", null);
