// The places that the switcher offers: the user's conversations, screens, actions and settings at once, and others from the server.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { channels, isDirect, isGenerated, partnersOf, searchChannels, titleOf } from "../../store/channels.js";
import { countIn } from "../../store/inbox.js";
import { isJoined, joined, openConversation, setClosed } from "../../store/joined.js";
import { absenceOf, people, searchPeople } from "../../store/people.js";
import { channelPath, go, openChannel } from "../../store/router.js";
import { hasOnCall, isAdmin, isGuest, isShared } from "../../store/session.js";
import { sidebarKeys } from "../../store/sidebar.js";
import { hasUnread } from "../../store/unread.js";
import { signOf } from "../channels/sign.js";
import { actionsIn } from "../composer/actions.js";
import { Avatar } from "../ui/avatar.js";
import { NO_MATCH, rank, wordsOf } from "../ui/rank.js";
import { attempt } from "../ui/toast.js";
import { settings } from "./settings.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Action } from "../composer/actions.js" */

/** The `id` begins with `#` for a channel, `@` for people, `/` for a screen, and `>` for an action or a setting. `begin` creates a conversation, and `channel` is one that exists. */
/** @typedef {{ id: string, sign: Child, title: string, note?: string | false, names: string[], count?: number, keys?: string, channel?: string, open?: () => unknown, begin?: () => Promise<string> }} Place */

const PLACES_MAX = 12;
/** The fit of an action, by the rank of its names. */
const ACTION_FITS = [1.5, 2.25, 2.5];
/** @type {[title: string, path: string, sign: IconName, when?: () => unknown, words?: string][]} */
const SCREENS = [
  [t("Inbox"), "/inbox", "inbox"],
  [t("Alerts"), "/alerts", "siren", hasOnCall],
  [t("Threads"), "/threads", "thread"],
  [t("Later"), "/later", "later"],
  [t("Drafts"), "/later/drafts", "edit"],
  [t("All unread"), "/unread", "unread"],
  [t("Browse channels"), "/channels", "globe", () => !isGuest()],
  [t("People"), "/people", "people"],
  [t("Custom emoji"), "/emoji", "smile", () => isShared() && !isGuest()],
  [t("Search|noun"), "/search", "search"],
  [t("Settings"), "/settings", "settings", undefined, t("preferences options|words that find the settings")],
  [t("Cluster"), "/cluster", "node", () => !isGuest() && !isAdmin()],
  [t("Admin"), "/admin", "shield", isAdmin],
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
    names: [title, current_name ?? "", ...partners, isGenerated(key) ? "" : key].filter(Boolean),
    count: countIn(key),
    channel: key,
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

/** They match before the server has responded, and offline. */
const knownPeople = () =>
  people.values().filter((one) => isShared() && one.slack_id && !one.disabled && one.kind !== "bot").map(someone);

/** @returns {Place[]} */
const screens = () =>
  SCREENS.filter(([, , , when]) => !when || when())
    .map(([title, path, sign, , words]) => ({
      id: path,
      sign: icon(sign),
      title,
      names: [title, ...words?.split(" ") ?? []],
      open: () => go(path),
    }));

/** @returns {Place[]} */
const settingPlaces = () =>
  settings().map(({ title, address, words, screen }) => ({
    id: `>${address}`,
    sign: icon("settings"),
    title,
    note: screen,
    names: [title, `${title} ${words}`, ...words.split(" ")].filter(Boolean),
    open: () => go(address),
  }));

export const openPlace = () => ({ channel: openChannel() ?? "" });

/** @param {Action} action */
export const runHere = async (action) => await action.run(openPlace(), "");

/** @returns {Place[]} */
const actions = () =>
  actionsIn(openPlace()).filter(({ isUnlisted }) => !isUnlisted).map((action) => {
    const { id, label, words = "", command = "", keys } = action;
    const names = [label, ...words.split(" "), command, command.slice(1)].filter(Boolean);
    return {
      id: `>${id}`,
      sign: icon(action.icon),
      title: label,
      note: command,
      keys,
      names,
      open: () => attempt(runHere(action)),
    };
  });

/** An action follows each place whose name begins with the text, and needs the beginning of a word. @param {Place} place @param {string} typed */
export function fitOf({ id, names }, typed) {
  const fit = rank(names, typed);
  return id.startsWith(">") ? ACTION_FITS[fit] ?? NO_MATCH : fit;
}

/** @param {string} words */
export const searchAll = (words) => go(`/search?q=${encodeURIComponent(words)}`);

/** @param {string} words @param {(words: string) => unknown} search @returns {Place} */
export const searchPlace = (words, search) => ({
  id: "search",
  sign: icon("search"),
  title: words ? t("Search for “{words}”", { words }) : t("Search messages"),
  names: [],
  open: () => attempt(Promise.resolve(search(words))),
});

/** Other channels and people. A part that the server refuses is left out. @param {string} typed @param {AbortSignal} signal */
export async function askServer(typed, signal) {
  const query = { q: wordsOf(typed).length ? typed.replace(/^[#@]/, "").slice(0, 80) : "", limit: PLACES_MAX };
  const [found, others] = await Promise.all([
    typed.startsWith("@") ? null : searchChannels(query, signal).catch(() => null),
    typed.startsWith("#") || !isShared() ? null : searchPeople(query, signal).catch(() => null),
  ]);
  return [...found?.channels.map(({ name }) => conversation(name)) ?? [], ...others?.users.map(someone) ?? []];
}

/** The best first. Without a text, conversations with unread messages come first. @param {string} typed @param {Place[]} found */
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
  const ranked = [
    ...[...joined.value].map(conversation),
    ...found,
    ...knownPeople(),
    ...screens(),
    ...actions(),
    ...settingPlaces(),
  ]
    .map((place) => ({ place, fit: fitOf(place, typed) }))
    .filter(({ place, fit }) => fit < NO_MATCH && place.id.startsWith(sign))
    .sort((a, b) => a.fit - b.fit);
  const seen = new Set();
  const best = ranked.map(({ place }) => place).filter(({ id }) => !seen.has(id) && seen.add(id)).slice(0, PLACES_MAX);
  return [...best, searchPlace(typed, searchAll)];
}
