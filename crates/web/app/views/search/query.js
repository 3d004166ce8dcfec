// The filters inside a typed search, such as `from:ada`. The text of the search is their only state.
// Mirrors `crates/parse/src/search_terms.rs`.

import { fold, QUOTES, wordsOf } from "../../text/found.js";

/** @typedef {"from" | "in" | "before" | "after" | "on" | "during"} Filter */

/** The beginning of a phrase, or of a name in quotes. */
const OPENING = `-?(?:(?:from|in):[@#]?)?[${QUOTES}]`;
const QUOTE = new RegExp(`[${QUOTES}]`, "g");
const TOKEN = new RegExp(`${OPENING}[^${QUOTES}]*[${QUOTES}]?|\\S+`, "gi");
const OPEN_PHRASE = new RegExp(`^${OPENING}[^${QUOTES}]*$`, "i");
const EXCLUDED = new RegExp(`^-[\\p{Alphabetic}${QUOTES}]`, "u");
const FILTER =
  /^(?:from:|in:|during:|(?:has:(?:files?|links?|pin|star)|is:(?:thread|saved)|to:me)$|(?:before|after|on):(?:\d|$|today$|yesterday$))/i;

/** A phrase in quotes is one piece, and never a filter. Wide signs become ASCII. @param {string} query @returns {string[]} */
export const tokensOf = (query) =>
  query.replace(/[\uff01-\uff5e]/g, (sign) => sign.normalize("NFKC")).match(TOKEN) ?? [];

/** @param {string} token */
export const isFilter = (token) => FILTER.test(token);

/** The usual spelling of a flag, which is a filter such as `has:file`. @param {string} token */
const flagOf = (token) => token.toLowerCase().replace(/^(has:file|has:link)s$/, "$1").replace(/^has:pin$/, "has:star");

/** @param {string} query @param {string} flag */
export const hasFlag = (query, flag) => tokensOf(query).some((token) => flagOf(token) === flag);

/** @param {string} token @param {string} filter */
const is = (token, filter) => FILTER.test(token) && token.toLowerCase().startsWith(`${filter}:`);

/** All values of a filter, as they were typed, but without quotes. @param {string} query @param {Filter} filter */
export const valuesOf = (query, filter) =>
  tokensOf(query).filter((token) => is(token, filter)).map((token) =>
    token.slice(filter.length + 1).replace(QUOTE, "")
  );

/** Whether a name keeps its meaning as the value of a filter. @param {string} name */
export const isWritable = (name) => !/^[@#]/.test(name) && name.search(QUOTE) < 0;

/** @param {string} value */
const quoted = (value) => /\s/.test(value) ? value.replace(/^(@?)(.*)$/s, '$1"$2"') : value;

/** A person's name without quotes. */
const BARE_NAME = new RegExp(`^(from:@?|in:@)([^\\s@${QUOTES}]+)$`, "i");

/** The first words of the names that could go on in the next word. @param {string} query */
export const openNames = (query) =>
  tokensOf(query).flatMap((token, at, all) =>
    all[at + 1] && !isFilter(all[at + 1]) && BARE_NAME.exec(token)?.[2] || []
  );

/**
 * Puts quotes around each full name that follows `from:` or `in:@`. The longest one counts.
 * @param {string} query @param {{ handle: string, display_name?: string | null }[]} people
 */
export function withQuotedNames(query, people) {
  const tokens = tokensOf(query);
  const { length } = tokens;
  for (let at = 0; at < tokens.length; at++) {
    const [, filter, first] = BARE_NAME.exec(tokens[at]) ?? [];
    if (!first || first === "me") continue;

    const nameOf = (/** @type {number} */ count) => [first, ...tokens.slice(at + 1, at + count)].join(" ");
    // Anybody can choose the name "ada deploy", and must not get the searches for ada.
    const owner = people.find(({ handle }) => handle === first);
    const names = (owner ? [owner] : people).map(({ display_name }) => fold(display_name ?? "").trim().split(/\s+/));
    const fitting = names.filter((words) => words.join(" ") === fold(nameOf(words.length)));
    const count = Math.max(...fitting.map((words) => words.length));
    if (count > 1) tokens.splice(at, count, `${filter}"${nameOf(count)}"`);
  }
  return tokens.length < length ? tokens.join(" ") : query;
}

/** Sets filters, and removes those that are null. @param {string} query @param {Partial<Record<Filter, string | null>>} filters */
export function withFilters(query, filters) {
  const kept = tokensOf(query).filter((token) => !Object.keys(filters).some((filter) => is(token, filter)));
  const added = Object.entries(filters).flatMap(([filter, value]) => value ? `${filter}:${quoted(value)}` : []);
  return rewritten(query, kept, added);
}

/** Sets or removes one flag, and keeps the others. @param {string} query @param {string} flag @param {boolean} isOn */
export const withFlag = (query, flag, isOn) =>
  rewritten(query, tokensOf(query).filter((token) => flagOf(token) !== flag), isOn ? [flag] : []);

/** @param {string} query @param {string[]} kept of its pieces @param {string[]} added filters */
function rewritten(query, kept, added) {
  // An open quote would swallow the filters.
  const closed = kept.map((token) => OPEN_PHRASE.test(token) ? `${token}"` : token);
  // Beside a filter, a lone `-Wall` would turn into an excluded word.
  const mustQuote = added.length > 0 && !hasFilters(query);
  const words = mustQuote ? closed.map((token) => token.replace(/^-\p{Alphabetic}.*/u, '"$&"')) : closed;
  return [...words, ...added].join(" ");
}

/** A minus excludes only beside another term, so that `-Wall` alone is found. @param {string} query */
function wantedTokens(query) {
  const tokens = tokensOf(query);
  if (tokens.every((token) => EXCLUDED.test(token))) return tokens;
  return tokens.filter((token) => !FILTER.test(token) && !EXCLUDED.test(token));
}

/** Whether the search has a filter or an excluded word. @param {string} query */
export const hasFilters = (query) => wantedTokens(query).length < tokensOf(query).length;

/** The search without its filters and its excluded words. @param {string} query */
export const withoutFilters = (query) => wantedTokens(query).join(" ");

/** Whether a piece joins its neighbours. At either end, OR is an ordinary word. @param {string} token @param {number} at @param {string[]} all */
const isOr = (token, at, all) => token === "OR" && at > 0 && at < all.length - 1;

/** The pieces that count towards the limit of a search. @param {string} query */
export const tokensWithoutOr = (query) => tokensOf(query).filter((...token) => !isOr(...token));

/** Whether OR stands beside a filter or an excluded word. @param {string} query */
export const hasMisplacedOr = (query) =>
  tokensOf(query).some((token, at, all) =>
    isOr(token, at, all) && [all[at - 1], all[at + 1]].some((beside) => FILTER.test(beside) || EXCLUDED.test(beside))
  );

/** The words and phrases that a hit highlights. @param {string} query */
export const markedWords = (query) => wordsOf(tokensWithoutOr(withoutFilters(query)).join(" "), true);
