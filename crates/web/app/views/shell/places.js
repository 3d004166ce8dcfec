// The places that the switcher offers: the user's conversations and the screens at once, and others from the server.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { channels, isDirect, isPrivate, partnersOf, searchChannels, titleOf } from "../../store/channels.js";
import { countIn } from "../../store/inbox.js";
import { isJoined, joined, openConversation, setClosed } from "../../store/joined.js";
import { absenceOf, searchPeople } from "../../store/people.js";
import { channelPath, go, openChannel } from "../../store/router.js";
import { hasOnCall, isAdmin, isGuest, isShared } from "../../store/session.js";
import { sidebarKeys } from "../../store/sidebar.js";
import { hasUnread } from "../../store/unread.js";
import { signOf } from "../channels/sign.js";
import { Avatar } from "../ui/avatar.js";
import { NO_MATCH, rank, wordsOf } from "../ui/rank.js";
import { attempt } from "../ui/toast.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */

/** The `id` begins with `#` for a channel, `@` for people, and `/` for a screen. `begin` creates a conversation. */
/** @typedef {{ id: string, sign: Child, title: string, note?: string | false, names: string[], count?: number, open?: () => unknown, begin?: () => Promise<string> }} Place */

const PLACES_MAX = 12;
/** @type {[string, string, IconName][]} */
const SCREENS = [
  [t("Inbox"), "/inbox", "inbox"],
  [t("Alerts"), "/alerts", "siren"],
  [t("Threads"), "/threads", "thread"],
  [t("Later"), "/later", "later"],
  [t("Drafts"), "/later/drafts", "edit"],
  [t("All unread"), "/unread", "unread"],
  [t("Browse channels"), "/channels", "globe"],
  [t("People"), "/people", "people"],
  [t("Starred"), "/stars", "star"],
  [t("Search|noun"), "/search", "search"],
  [t("Settings"), "/settings", "settings"],
  [t("Cluster"), "/cluster", "node"],
  [t("Admin"), "/admin", "shield"],
  [t("On call"), "/admin/on-call", "siren"],
  [t("How you are rung"), "/settings/rings", "ring"],
];

/** @param {string} key @returns {Place} */
function conversation(key) {
  const { archived, closed, current_name } = channels.get(key) ?? {};
  const title = titleOf(key);
  const partners = isDirect(key) ? partnersOf(key) : [];
  const handle = partners.length === 1 && partners[0] !== title && partners[0];
  return {
    id: isDirect(key) ? `@${partners}` : `#${key}`,
    sign: signOf(key),
    title,
    note: handle || (archived ? t("Archived") : !isJoined(key) && t("Not joined")),
    names: [title, current_name ?? "", ...partners, isPrivate(key) ? "" : key].filter(Boolean),
    count: countIn(key),
    open() {
      if (closed) attempt(setClosed(key, false));
      go(channelPath(key));
    },
  };
}

/** @param {import("../../store/people.js").Person} person @returns {Place} */
const someone = ({ handle, display_name, ...user }) => ({
  id: `@${handle}`,
  sign: h(Avatar, { handle, size: "xs" }),
  title: display_name || handle,
  note: [display_name && handle, user.reach === "guest" && t("Guest"), absenceOf({ handle, ...user })].filter(Boolean)
    .join(" · "),
  names: [handle, display_name || handle],
  begin: () => openConversation([handle]),
});

/** @returns {Place[]} */
const screens = () =>
  SCREENS.filter(([, path]) =>
    path.startsWith("/admin") ? isAdmin() : !isGuest() || !["/channels", "/cluster"].includes(path)
  )
    .filter(([, path]) => !["/alerts", "/settings/rings"].includes(path) || hasOnCall())
    .map(([title, path, sign]) => ({ id: path, sign: icon(sign), title, names: [title], open: () => go(path) }));

/** Other channels and people. A part that the server refuses is left out. @param {string} typed @param {AbortSignal} signal */
export async function askServer(typed, signal) {
  const query = { q: wordsOf(typed).length ? typed.replace(/^[#@]/, "").slice(0, 80) : "", limit: PLACES_MAX };
  const [found, people] = await Promise.all([
    typed.startsWith("@") ? null : searchChannels(query, signal).catch(() => null),
    typed.startsWith("#") || !isShared() ? null : searchPeople(query, signal).catch(() => null),
  ]);
  return [...found?.channels.map(({ name }) => conversation(name)) ?? [], ...people?.users.map(someone) ?? []];
}

/** The best first. Without a text, conversations with news come first. @param {string} typed @param {Place[]} found */
export function placesFor(typed, found) {
  if (!typed) {
    const weight = (/** @type {string} */ key) => (countIn(key) ? 2 : Number(hasUnread(key)));
    const keys = sidebarKeys().filter((key) => key !== openChannel());
    return [...keys.sort((a, b) => weight(b) - weight(a)).slice(0, PLACES_MAX).map(conversation), ...screens()].slice(
      0,
      PLACES_MAX,
    );
  }
  const sign = /^[#@]/.exec(typed)?.[0] ?? "";
  const ranked = [...[...joined.value].map(conversation), ...found, ...screens()]
    .map((place) => ({ place, fit: rank(place.names, typed) }))
    .filter(({ place, fit }) => fit < NO_MATCH && place.id.startsWith(sign))
    .sort((a, b) => a.fit - b.fit);
  const seen = new Set();
  const best = ranked.map(({ place }) => place).filter(({ id }) => !seen.has(id) && seen.add(id)).slice(0, PLACES_MAX);
  const open = () => go(`/search?q=${encodeURIComponent(typed)}`);
  return [...best, {
    id: "search",
    sign: icon("search"),
    title: t("Search for “{words}”", { words: typed }),
    names: [],
    open,
  }];
}
