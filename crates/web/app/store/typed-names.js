// Finds the people whose names a text has, before the text is sent. The web app knows only some people, so the server searches.

import { ApiError, TIMEOUT_MS } from "../api/client.js";
import { enumerated, plural, t } from "../lib/language.js";
import { isOfWord, letterAt } from "../text/letters.js";
import { typedNames, withUsernames } from "../text/typed-names.js";
import { groups } from "./groups.js";
import { notify } from "./notice.js";
import { isFollowed, people, searchPeople } from "./people.js";
import { isGuest, isShared } from "./session.js";

const FOUND_MAX = 100;
const NAMED_MAX = 5;

/** @param {string[]} names */
const signed = (names) =>
  enumerated(names.slice(0, NAMED_MAX + 1).map((name, at) => at < NAMED_MAX ? `@${name}` : "…"));

/** Gives the handles that the searches have found. @param {string} text @param {AbortSignal} [signal] */
async function lookUp(text, signal) {
  /** Whether a search had more matches than it gave. @type {Map<string, boolean>} */
  const isCut = new Map();
  /** @type {Set<string>} */
  const found = new Set();
  const search = async (/** @type {string} */ q) => {
    if (isCut.has(q)) return isCut.get(q);

    const { users, has_more } = await searchPeople({ q, show: "all", limit: FOUND_MAX }, signal);
    for (const { handle } of users) found.add(handle);
    isCut.set(q, has_more);
    return has_more;
  };
  for (const { at, word } of typedNames(text)) {
    // In a script without blanks, nothing shows where the name ends.
    const isSpaced = isOfWord(letterAt(word, 0));
    const next = text.slice(at + 1 + word.length).match(/^ +[\p{L}\p{M}]+/u)?.[0] ?? "";
    const [wide, narrow] = isSpaced ? [word, word + next] : [1, 2].map((count) => [...word].slice(0, count).join(""));
    if (await search(wide)) await search(narrow);
  }
  return found;
}

/** A person who is neither found nor followed may have a new name, so only the handle counts. @param {Set<string>} found */
const withCurrentNames = (found) =>
  people.values().map((one) => found.has(one.handle) || isFollowed(one.handle) ? one : { ...one, display_name: null });

/**
 * The text with usernames, and the words that name nobody. `error` is a sentence if a name could mean several people.
 * It waits for the server until `signal` aborts.
 * @param {string} typed
 * @param {AbortSignal} [signal]
 */
export async function resolveNames(typed, signal) {
  // After a refusal, the people that the web app knows must do.
  const known = await lookUp(typed, signal).then(withCurrentNames, () => people.values());
  const { text, unknown, ambiguous: [first] } = withUsernames(typed, [...known, ...groups.peek()]);
  const error = first &&
    t("Several people are called {name}: {usernames}. Write the username of the one you mean.", {
      name: first.name,
      usernames: signed(first.handles),
    });
  return { text, unknown, error };
}

/** The same for a user who waits. It throws if a name is ambiguous, or there is no response. @param {string} typed */
export async function resolveNamesNow(typed) {
  const late = AbortSignal.timeout(TIMEOUT_MS);
  const resolved = await resolveNames(typed, late);
  if (late.aborted) throw new ApiError();
  if (resolved.error) throw new Error(resolved.error);
  return resolved;
}

/** In a cluster without accounts, anybody may sign in under such a name later. @param {string[]} unknown */
export function warnOfUnknown(unknown) {
  const names = [...new Set(unknown)];
  if (!names.length || !isShared()) return;
  // A guest must not learn whether the name exists.
  if (isGuest()) {
    return notify(
      t("Not notified: {names}. Guests cannot mention groups, or people outside their conversations.", {
        names: signed(names),
      }),
    );
  }
  notify(
    plural(
      names.length,
      "{names} was not notified: nobody here has that name.",
      "{names} were not notified: nobody here has that name.",
      { names: signed(names) },
    ),
  );
}
