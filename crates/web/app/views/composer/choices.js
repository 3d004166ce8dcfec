// Collects the suggestions for a name that is being typed: at once from the store, and more from the server.

import { customNames, loadCustom } from "../../emoji/custom.js";
import { emojiTable, loadEmoji } from "../../emoji/emoji.js";
import { noteUse, oftenUsed, skinTone } from "../../emoji/recent.js";
import { findEmoji, findNames } from "../../emoji/search.js";
import { pictureIn, withTone } from "../../emoji/table.js";
import { Emoji } from "../../emoji/view.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { Table } from "../../lib/signal.js";
import { apps, loadApps } from "../../store/apps.js";
import { channels, isDirect, isPrivate, searchChannels } from "../../store/channels.js";
import { findGroup, groups } from "../../store/groups.js";
import { isJoined } from "../../store/joined.js";
import { peekMessage } from "../../store/messages.js";
import { absenceOf, people, searchPeople } from "../../store/people.js";
import { isShared, me } from "../../store/session.js";
import { timelineOf } from "../../store/timelines.js";
import { Avatar, guestMark } from "../ui/avatar.js";
import { commandChoices } from "./commands.js";
import { MATCH, ranked } from "./rank.js";

/** @import { Child } from "../../lib/dom.js" */
/** @import { FoundUsers } from "../../api/types.js" */
/** @import { Token } from "./rank.js" */
/** `text` replaces the typed name. @typedef {{ name: string, text: string, match: number, content: Child, onTake?: () => void }} Choice */

const SHOWN_MAX = 8;
const ASKED_MAX = 20;
const ASK_AFTER_MS = 60;

/** The server's word on who is in a conversation, by key and handle. @type {Table<boolean | undefined>} */
const memberships = new Table();

/** @param {string} typed @param {string} channel @param {AbortSignal} signal */
async function askForPeople(typed, channel, signal) {
  const learn = (/** @type {FoundUsers} */ { users }) =>
    users.forEach(({ handle, member }) => memberships.set(`${channel} ${handle}`, member ?? undefined));
  const page = await searchPeople({ q: typed, channel, limit: ASKED_MAX }, signal);
  learn(page);
  // Members come first, and may have pushed the exact handle off the page.
  if (page.has_more && typed) await searchPeople({ q: typed, limit: SHOWN_MAX }, signal);

  // The list also has people whom the store knew, and whom this page lacks.
  const unknown = shownPeople(typed, channel).filter(({ name, isMember }) =>
    isMember === undefined && !findGroup(name)
  );
  if (!unknown.length || !isShared()) return;
  learn(await searchPeople({ names: unknown.map(({ name }) => name).join(","), channel }, signal));
}

/** The response reaches the list through the store. Returns the function that cancels. @param {Token} token @param {string} channel */
export function askServer({ sign, typed }, channel) {
  if (sign === ":") return void [loadEmoji(), loadCustom()];
  if (sign === "/") return void (typed && apps.peek() || loadApps());
  const request = new AbortController();
  const ask = () =>
    sign === "@"
      ? askForPeople(typed, channel, request.signal)
      : searchChannels({ q: typed, limit: ASKED_MAX }, request.signal);
  // Without a response, the list has what the store knows.
  const timer = setTimeout(() => ask().catch(() => {}), ASK_AFTER_MS);
  return () => {
    clearTimeout(timer);
    request.abort();
  };
}

/** @param {string} main @param {Child} aside */
const words = (
  main,
  aside,
) => [h("b", { class: "cut" }, h("bdi", null, main)), h("span", { class: "cut grow muted" }, aside)];

/** Members come first, and among them the latest authors. @param {string} typed @param {string} channel */
function shownPeople(typed, channel) {
  const { ids } = timelineOf(channel).window.peek();
  const recency = new Map(ids.map((id, index) => [peekMessage(id)?.user, (index + 1) / (ids.length + 1)]));
  const members = isDirect(channel) ? channels.get(channel)?.members : undefined;
  const candidates = people.values().filter((one) => !one.disabled).map(({ handle, display_name }) => {
    const isMember = members?.includes(handle) ?? memberships.get(`${channel} ${handle}`);
    const nearness = handle === me() ? -1 : Number(isMember ?? false) + (recency.get(handle) ?? 0);
    return { name: handle, title: display_name ?? "", isMember, nearness };
  });
  for (const { handle, title } of groups.value) {
    candidates.push({ name: handle, title: title ?? "", isMember: undefined, nearness: 0 });
  }
  return ranked(candidates, typed).slice(0, SHOWN_MAX);
}

/** @param {string} typed @param {string} channel @returns {Choice[]} */
function personChoices(typed, channel) {
  return shownPeople(typed, channel).map(({ name, title, match, isMember }) => {
    const isOutside = isMember === false && (isShared() || isDirect(channel));
    const facts = [absenceOf(people.get(name) ?? { handle: name }), isOutside && t("Not in channel")].filter(Boolean);
    // A phone has room for one fact beside the name.
    const second = facts[1] && h("span", { class: "wide-only" }, ` · ${facts[1]}`);
    const note = facts[0] && h("span", { class: "meta" }, facts[0], second);
    const group = findGroup(name);
    const content = group
      ? [
        icon("people"),
        words(`@${name}`, title),
        h(
          "span",
          { class: "meta" },
          plural(group.member_count, "Group of {count}", "Group of {count}|people", { count: group.member_count }),
        ),
      ]
      : [h(Avatar, { handle: name, size: "xs" }), words(title || name, title && `@${name}`), guestMark(name), note];
    return { name, text: `@${name}`, match, content };
  });
}

/** Only public channels have a name that a text can link to. @param {string} typed @returns {Choice[]} */
function channelChoices(typed) {
  const candidates = channels.values().filter(({ name, archived }) => !archived && !isPrivate(name)).map((one) => (
    { name: one.current_name ?? one.name, title: one.title ?? "", nearness: Number(isJoined(one.name)) }
  ));
  return ranked(candidates, typed).slice(0, SHOWN_MAX).map(({ name, title, match }) => (
    { name, text: `#${name}`, match, content: [icon("hash"), words(name, title)] }
  ));
}

/** @param {string} typed @returns {Choice[]} */
function emojiChoices(typed) {
  const table = emojiTable.value;
  if (!table) return [];
  const custom = findNames(customNames(), typed).slice(0, SHOWN_MAX).map(({ name }) => ({
    name,
    text: `:${name}:`,
    match: name.startsWith(typed) ? MATCH.beginning : MATCH.inside,
    content: [h("span", { class: "glyph", "aria-hidden": true }, h(Emoji, { name })), `:${name}:`],
  }));
  const standard = findEmoji(table, typed, oftenUsed()).slice(0, SHOWN_MAX).map(({ emoji, name, isInside }) => {
    const toned = withTone(emoji, name, skinTone.value);
    const content = [h("span", { class: "glyph", "aria-hidden": true }, pictureIn(table, toned)), `:${name}:`];
    const onTake = () => noteUse(withTone(emoji, emoji.names[0], skinTone.value));
    // Even an exact name lacks its second colon, so it is not complete.
    return { name, text: `:${toned}:`, match: isInside ? MATCH.inside : MATCH.beginning, content, onTake };
  });
  const rank = (/** @type {Choice} */ { name, match }) => name === typed ? MATCH.exact : match;
  return [...custom, ...standard].sort((a, b) => rank(a) - rank(b)).slice(0, SHOWN_MAX);
}

/** @param {Token} token @param {string} channel */
export function choicesFor({ sign, typed }, channel) {
  if (sign === "/") return commandChoices(typed, channel);
  return sign === "@" ? personChoices(typed, channel) : sign === "#" ? channelChoices(typed) : emojiChoices(typed);
}
