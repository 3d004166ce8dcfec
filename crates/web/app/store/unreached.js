// Tells a writer of the mentions that have reached nobody. `typed-names.js` does so for names that nobody has.

import { getOrNull, withQuery } from "../api/client.js";
import { listed, plural, t } from "../lib/language.js";
import { partsOf } from "../text/parse.js";
import { mentioned } from "../text/plain.js";
import { isDirect, isPrivate } from "./channels.js";
import { findGroup } from "./groups.js";
import { notify } from "./notice.js";
import { absenceOf, people, searchPeople } from "./people.js";
import { isShared, me } from "./session.js";
/** @import { Group, Message } from "../api/types.js" */

const NAMED_MAX = 5;
const LOOKUP_NAMES_MAX = 100;

/**
 * For each list on the screen: whether it offers to add the people whom a post mentions. They need no notice then.
 * @type {Set<(message: Message) => boolean>}
 */
export const addOffers = new Set();

/** The first `@channel`, `@here` or `@everyone` of a text. @param {string} text */
export function callOfEverybody(text) {
  const call = partsOf(text).flatMap(({ spans }) => spans).find(({ kind }) => kind === "group");
  return call && `@${call.target}`;
}

/** The people who cannot read the conversation, and the others who have not joined yet. @param {string} channel @param {string[]} handles */
async function findAbsent(channel, handles) {
  /** @param {{ reach?: string | null }} person */
  const needsMembership = ({ reach }) => isPrivate(channel) || (reach ?? "team") !== "team";
  // Most mentions in a public channel need no request.
  const doubtful = handles.filter((handle) => {
    const known = people.peek(handle);
    return !known || absenceOf(known) || needsMembership(known);
  });
  if (!doubtful.length) return { outsiders: [], unjoined: [] };

  const { users } = await searchPeople({ names: doubtful.join(","), channel, limit: LOOKUP_NAMES_MAX });
  const outsiders = users.filter((user) => user.disabled || (user.member === false && needsMembership(user)));
  return { outsiders, unjoined: users.filter((user) => absenceOf(user) && !outsiders.includes(user)) };
}

/** Whether none of a group's people can read the conversation. A large group passes. @param {string} channel @param {Group} group */
async function isOutside(channel, { key, member_count: count }) {
  if (!count || !isPrivate(channel) || count > LOOKUP_NAMES_MAX) return !count;

  const path = withQuery(`/v1/groups/${encodeURIComponent(key)}/members`, { limit: LOOKUP_NAMES_MAX });
  /** @type {string[] | undefined} */
  const others = (await getOrNull(path))?.members.filter((/** @type {string} */ handle) => handle !== me());
  return Boolean(others?.length) && (await findAbsent(channel, others ?? [])).outsiders.length === others?.length;
}

/** @param {string} channel @param {string[]} names @param {boolean} offersToAdd */
async function findUnnotified(channel, names, offersToAdd) {
  const { outsiders, unjoined } = await findAbsent(channel, names.filter((name) => !findGroup(name)));
  const unreached = outsiders.filter(({ disabled }) => disabled || !offersToAdd).map(({ handle }) => handle);
  for (const group of names.flatMap((name) => findGroup(name) ?? [])) {
    if (await isOutside(channel, group)) unreached.push(group.handle);
  }
  return { unreached, unjoined: unjoined.map(({ handle }) => handle) };
}

/** @param {string[]} names */
const named = (names) => listed(names.slice(0, NAMED_MAX).map((name) => `@${name}`), names.length);

/**
 * For a stored text, with usernames. `before` is the text that an edit has replaced. `posted` is a new message.
 * @param {string} channel @param {string} text @param {{ before?: string, posted?: Message }} options
 */
export async function warnOfUnnotified(channel, text, { before, posted } = {}) {
  if (!isShared()) return;

  const old = [me(), ...mentioned(before ?? "")];
  const added = mentioned(text).filter((name) => !old.includes(name));
  const offersToAdd = Boolean(posted && [...addOffers].some((covers) => covers(posted)));
  const { unreached = [], unjoined = [] } = await findUnnotified(channel, added, offersToAdd).catch(() => null) ?? {};
  const mention = before !== undefined && !isDirect(channel) && !callOfEverybody(before) && callOfEverybody(text);

  const warnings = [
    unreached.length > 0 &&
    t("Not notified: {names}. A mention reaches only people who can read the conversation.", {
      names: named(unreached),
    }),
    unjoined.length > 0 &&
    plural(unjoined.length, "{names} has not joined yet.", "{names} have not joined yet.", { names: named(unjoined) }),
    mention && t("{mention} in an edit notifies nobody. Send a new message for that.", { mention }),
  ].filter(Boolean);
  if (warnings.length) notify(warnings.join(" "));
}
