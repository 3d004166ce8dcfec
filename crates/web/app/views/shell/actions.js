// The actions that lead through the web app, or change the account. `composer/actions.js` describes the list.

import { withQuery } from "../../api/client.js";
import { t } from "../../lib/language.js";
import { isDirect, isPrivate, labelOf } from "../../store/channels.js";
import { countIn, levelOf, setLevel, summary } from "../../store/inbox.js";
import { isJoined } from "../../store/joined.js";
import { showsOnlyUnread, theme } from "../../store/preferences.js";
import { isPaused } from "../../store/quiet.js";
import { channelPath, go, openChannel } from "../../store/router.js";
import { isAdmin, isGuest, isShared, session } from "../../store/session.js";
import { sidebarKeys } from "../../store/sidebar.js";
import { resolveNamesNow } from "../../store/typed-names.js";
import { hasUnread } from "../../store/unread.js";
import { escape } from "../../text/escape.js";
import { mentioned } from "../../text/plain.js";
import { mayAddPeople, maySetTopic, mayWiden } from "../channels/rights.js";
import { markOpenRead } from "../conversation/escape.js";
import { addPeople, showDetails, starsPath } from "../conversation/ways.js";
import { confirmed } from "../ui/dialog.js";
import { attempt, toast } from "../ui/toast.js";
import { searchAll } from "./places.js";
import { openFinder, openSwitcher } from "./switcher.js";
/** @import { Place } from "../../store/drafts.js" */
/** @import { Action } from "../composer/actions.js" */

export const showKeys = () => attempt(import("./keys.js").then(({ openKeys }) => openKeys()));
export const newChannel = async () => (await import("../channels/create.js")).openCreateChannel();

export const filterLabel = () =>
  showsOnlyUnread.value ? t("Show all conversations") : t("Show only unread conversations");
export const toggleFilter = () => void (showsOnlyUnread.value = !showsOnlyUnread.value);

const commands = () => import("./commands.js");

/** Without a text, a dialog asks for it. */
export async function setStatus(text = "") {
  const { openStatus, setStatusNow } = await import("../account/status.js");
  if (text) await setStatusNow(text);
  else openStatus();
}

/** @param {number} step @param {boolean} isForUnread */
function goToNeighbour(step, isForUnread) {
  const open = openChannel() ?? "";
  const isWanted = (/** @type {string} */ key) => !isForUnread || key === open || hasUnread(key) || countIn(key);
  const keys = sidebarKeys().filter(isWanted);
  const at = keys.indexOf(open);
  const next = keys.at(at < 0 ? Math.min(step, 0) : (at + step) % keys.length);
  if (next && next !== open) go(channelPath(next));
}

/** @param {Place} place */
function searchHere({ channel }) {
  const search = async (/** @type {string} */ words) => {
    const { placeValue } = await import("../search/names.js");
    const { withFilters } = await import("../search/query.js");
    go(withQuery("/search", { q: withFilters(words, { in: await placeValue(channel) }) }));
  };
  openFinder({ label: t("Search in {conversation}", { conversation: labelOf(channel) }), search });
}

/** The dialog says what the new people will see, so it opens also for typed names. @param {Place} place @param {string} words */
async function invite({ channel }, words) {
  const { text, unknown } = await resolveNamesNow(escape(words));
  await addPeople(channel, mentioned(text).filter((handle) => !unknown.includes(handle)));
}

/** The user may have meant to search for the word, so this always asks. @param {Place} place */
async function askToLeave({ channel }) {
  const { leaveChannel } = await import("../channels/actions.js");
  const question = { title: t("Leave {channel}?", { channel: labelOf(channel) }), action: t("Leave") };
  // `leaveChannel` has its own question for a private channel.
  if (isPrivate(channel) || await confirmed(question)) await leaveChannel(channel);
}

/** @param {Place} place */
async function mute({ channel }) {
  const before = levelOf(channel);
  if (!await setLevel(channel, "mute")) return;
  toast(t("The conversation is muted."), { undo: () => setLevel(channel, before) });
}

/** @param {string} key */
const hasLevel = (key) => summary.value && isJoined(key);

/** @type {(name: typeof theme.value, label: string, word: string) => Action} */
const themeAction = (name, label, word) => ({
  id: name,
  label,
  icon: "eye",
  words: `${name} ${word}`,
  run: () => theme.value = name,
});

/** Ctrl+K lists the places themselves. @type {Omit<Action, "id" | "icon">[]} */
const MOVES = [
  { label: t("Search, or go to a conversation"), keys: "Mod+K", run: openSwitcher },
  {
    label: t("Direct messages"),
    keys: "Mod+Shift+K",
    run: () => openFinder({ label: t("Direct messages"), sign: "@" }),
  },
  { label: t("Inbox"), keys: "Mod+Shift+M", when: () => isShared(), run: () => go("/inbox") },
  { label: t("All unread"), keys: "Mod+Shift+A", run: () => go("/unread") },
  { label: t("Previous conversation"), keys: "Alt+ArrowUp", run: () => goToNeighbour(-1, false) },
  { label: t("Next conversation"), keys: "Alt+ArrowDown", run: () => goToNeighbour(1, false) },
  { label: t("Previous unread conversation"), keys: "Alt+Shift+ArrowUp", run: () => goToNeighbour(-1, true) },
  { label: t("Next unread conversation"), keys: "Alt+Shift+ArrowDown", run: () => goToNeighbour(1, true) },
];

/** @type {Action[]} */
export const SHELL_ACTIONS = [
  ...MOVES.map((move) => /** @type {Action} */ ({ ...move, id: move.keys, icon: "forward", isUnlisted: true })),
  {
    id: "search",
    label: t("Search messages"),
    icon: "search",
    keys: "Mod+G",
    command: "/search",
    usage: t("[text]"),
    isUnlisted: true,
    run: (_, words) => words ? searchAll(words) : openFinder({ label: t("Search messages"), search: searchAll }),
  },
  {
    id: "find",
    label: t("Search in this conversation"),
    icon: "search",
    keys: "Mod+F",
    needsPlace: true,
    run: searchHere,
  },
  {
    id: "keys",
    label: t("Keyboard shortcuts"),
    icon: "keyboard",
    words: t("help|words that find the keyboard shortcuts"),
    keys: "Mod+/",
    command: "/keys",
    run: showKeys,
  },
  {
    id: "stars",
    label: t("Pinned messages"),
    icon: "pin",
    words: t("pins star stars starred|words that find the pins"),
    run: ({ channel }) => go(channel ? starsPath(channel) : "/stars"),
  },
  { id: "read", label: t("Mark the conversation as read"), icon: "check", needsPlace: true, run: markOpenRead },
  { id: "details", label: t("Details"), icon: "info", needsPlace: true, run: ({ channel }) => showDetails(channel) },
  {
    id: "mute",
    label: t("Mute"),
    icon: "mute",
    command: "/mute",
    needsPlace: true,
    when: ({ channel }) => hasLevel(channel) && levelOf(channel) !== "mute",
    run: mute,
  },
  {
    id: "unmute",
    label: t("Unmute"),
    icon: "bell",
    words: t("Mute"),
    command: "/mute",
    needsPlace: true,
    when: ({ channel }) => hasLevel(channel) && levelOf(channel) === "mute",
    run: ({ channel }) => setLevel(channel, "mentions"),
  },
  {
    id: "leave",
    label: t("Leave channel"),
    icon: "leave",
    command: "/leave",
    needsPlace: true,
    when: ({ channel }) => isJoined(channel) && !isDirect(channel),
    run: askToLeave,
  },
  {
    id: "join",
    label: t("Join a channel"),
    icon: "hash",
    command: "/join",
    usage: t("[#channel]"),
    isUnlisted: true,
    when: () => !isGuest(),
    run: async (_, words) => (await commands()).joinByName(words),
  },
  {
    id: "topic",
    label: t("Set the topic"),
    icon: "edit",
    command: "/topic",
    usage: t("[text]"),
    needsPlace: true,
    when: ({ channel }) => maySetTopic(channel),
    run: async ({ channel }, words) => (await commands()).setTopic(channel, words),
  },
  {
    id: "filter",
    get label() {
      return filterLabel();
    },
    icon: "eye",
    run: toggleFilter,
  },
  {
    id: "add",
    label: t("Add people"),
    icon: "plus",
    command: "/invite",
    usage: t("[@name]"),
    needsPlace: true,
    words: t("Invite"),
    when: ({ channel }) => mayAddPeople(channel) || mayWiden(channel),
    run: invite,
  },
  {
    id: "invite",
    label: t("Invite people"),
    icon: "people",
    words: "invite",
    when: () => isAdmin(),
    run: () => go("/admin/people"),
  },
  {
    id: "write",
    label: t("New message"),
    icon: "edit",
    command: "/msg",
    usage: t("[@name] [text]"),
    when: () => isShared(),
    run: async (place, words) => (await commands()).writeTo(place, words),
  },
  { id: "channel", label: t("Create a channel"), icon: "hash", when: () => !isGuest(), run: newChannel },
  {
    id: "status",
    label: t("Set a status"),
    icon: "smile",
    words: t("away vacation|words that find the status"),
    command: "/status",
    usage: t("[text]"),
    when: () => isShared(),
    run: (_, words) => setStatus(words),
  },
  {
    id: "away",
    label: t("Set or clear the status “Away”"),
    icon: "smile",
    command: "/away",
    isUnlisted: true,
    when: () => isShared(),
    run: async () => (await commands()).toggleAway(),
  },
  {
    id: "pause",
    label: t("Pause notifications"),
    icon: "mute",
    command: "/dnd",
    when: () => isShared(),
    run: async () => void (await import("../account/pause.js")).openPauseMenu(null),
  },
  {
    id: "resume",
    label: t("Resume notifications"),
    icon: "bell",
    when: () => isPaused(session.value),
    run: async () => (await import("../account/pause.js")).resume(),
  },
  {
    id: "sign-out",
    label: t("Sign out"),
    icon: "leave",
    words: t("logout|words that find signing out"),
    run: async () => (await import("../account/sign-out.js")).askToSignOut(),
  },
  themeAction("dark", t("Dark theme"), t("Dark|theme")),
  themeAction("light", t("Light theme"), t("Light|theme")),
  themeAction("auto", t("Theme of the system"), t("System|theme")),
];
