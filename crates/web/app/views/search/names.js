// The values that the buttons write into `from:` and `in:`: the name that people know, unless it has two meanings.

import { TIMEOUT_MS } from "../../api/client.js";
import { isDirect, partnersOf, searchChannels, titleOf } from "../../store/channels.js";
import { joined } from "../../store/joined.js";
import { nameOf, searchPeople } from "../../store/people.js";
import { fold } from "../../text/found.js";
import { isWritable, openNames, withQuotedNames } from "./query.js";

const LOOKUP_TIMEOUT_MS = 2_000;
const LIMIT = 100;

/** @param {string} name @param {(string | null | undefined)[]} others */
const isFree = (name, others) => isWritable(name) && !others.some((other) => other && fold(other) === fold(name));

/** @param {string} handle */
export async function authorValue(handle) {
  const name = nameOf(handle);
  if (name === handle) return handle;
  const page = await searchPeople({ q: name, show: "all", limit: LIMIT }, AbortSignal.timeout(LOOKUP_TIMEOUT_MS)).catch(
    () => null,
  );
  const others = page?.users.filter((one) => one.handle !== handle).flatMap((one) => [one.handle, one.display_name]);
  return others && !page?.has_more && isFree(name, ["me", ...others]) ? name : handle;
}

/** The search with quotes around its full names. Without a response, it stays as it is. @param {string} query */
export async function withFullNames(query) {
  const find = (/** @type {string} */ q) =>
    searchPeople({ q, show: "all", limit: LIMIT }, AbortSignal.timeout(TIMEOUT_MS)).then(
      ({ users }) => users,
      () => [],
    );
  return withQuotedNames(query, (await Promise.all(openNames(query).map(find))).flat());
}

/** A conversation with several people has no name that the search knows. @param {string} key */
export async function placeValue(key) {
  if (isDirect(key)) return partnersOf(key).length === 1 ? `@${await authorValue(partnersOf(key)[0])}` : key;
  const title = titleOf(key);
  if (title === key) return key;
  const page = await searchChannels({ q: title, show: "all", limit: LIMIT }, AbortSignal.timeout(LOOKUP_TIMEOUT_MS))
    .catch(
      () => null,
    );
  const keys = [...joined.peek(), ...page?.channels.map(({ name }) => name) ?? []];
  const others = keys.filter((one) => one !== key && !isDirect(one)).flatMap((one) => [one, titleOf(one)]);
  return page && !page.has_more && isFree(title, others) ? title : key;
}
