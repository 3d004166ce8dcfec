// Words the faults of a typed search. The gateway's own reasons are English, and meant for programmers.

import { parseDay } from "../../lib/days.js";
import { t } from "../../lib/language.js";
import { daysDuring, withPlainDays } from "./period.js";
import { hasFlag, hasMisplacedOr, isFilter, tokensOf, tokensWithoutOr, valuesOf } from "./query.js";

/** As in `crates/parse/src/search_terms.rs`. */
const TERMS_MAX = 20;
const DAY = /^(?:before|after|on):/i;

/** @param {string} filter one piece of the search @param {boolean} hasAccount */
function problemOfToken(filter, hasAccount) {
  if (filter.startsWith("-") && isFilter(filter.slice(1))) {
    return t("A minus can leave out only words. Remove it from {filter}.", { filter });
  }
  if (!isFilter(filter)) {
    return /^(?:has|is|to|with):./i.test(filter) &&
      t("The search has no filter {filter}. To find that text, put it in quotes.", { filter });
  }

  if (/^(?:from|in):[@#]?$/i.test(filter)) return t("Type a name directly after {filter}", { filter });
  if (DAY.test(filter) && !parseDay(filter.replace(DAY, ""))) {
    return t("{filter} names no day. Write it like 2027-03-01.", { filter });
  }
  if (!valuesOf(filter, "during").every(daysDuring)) {
    return t("{filter} names no month or year. Write it like 2027-03 or 2027.", { filter });
  }
  const isPersonal = hasFlag(filter, "is:saved") || hasFlag(filter, "to:me");
  return isPersonal && !hasAccount && t("{filter} needs a server on which everybody has an account.", { filter });
}

/** The reason why a search cannot run, or "". @param {string} query @param {boolean} hasAccount */
export function problemOf(query, hasAccount) {
  if (valuesOf(query, "in").length > 1) {
    return t("A search can name only one conversation. Remove the other in: filters.");
  }
  if (hasMisplacedOr(query)) return t("OR can only stand between two words or phrases.");
  if (tokensWithoutOr(withPlainDays(query)).filter((token) => !DAY.test(token)).length > TERMS_MAX) {
    return t("The search has too many words. Leave some out.");
  }
  return tokensOf(query).map((token) => problemOfToken(token, hasAccount)).find(Boolean) || "";
}

/** For a search that the gateway has refused, although `problemOf` finds nothing. @param {string} query */
export const refusalOf = (query) =>
  valuesOf(query, "from").length + valuesOf(query, "in").length > 0
    ? t("A name after from: or in: is unknown, or fits several. Choose it with the buttons above.")
    : t("Check the spelling, or try fewer words.");
