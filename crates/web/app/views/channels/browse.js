// All channels that the user can open, with a filter. The list is read again after events, and when the user comes back.

import { isPhone } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon, logo } from "../../lib/icons.js";
import { plural, rich, t } from "../../lib/language.js";
import { isOffline } from "../../lib/network.js";
import {
  channel,
  channels,
  iconOf,
  isDirect,
  isPrivate,
  labelOf,
  searchChannels,
  titleOf,
} from "../../store/channels.js";
import { isJoined, joined } from "../../store/joined.js";
import { channelPath } from "../../store/router.js";
import { isAdmin, isShared, teamName } from "../../store/session.js";
import { fold } from "../../text/found.js";
import { Line } from "../text/text.js";
import { useFocus } from "../ui/focus.js";
import { Filter } from "../ui/form.js";
import { More, usePages } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { useWatch } from "../ui/watch.js";
import { joinChannel, leaveChannel } from "./actions.js";
import { NewChannel, openCreateChannel } from "./create.js";
/** @import { Route } from "../../store/router.js" */

const PAGE = 50;

/** @param {{ name: string }} props */
function Row({ name: key }) {
  const { archived, current_name, member_count, purpose, topic } = channel(key);
  const title = titleOf(key);
  const address = current_name ?? key;
  const about = topic || purpose;
  const isIn = isJoined(key);
  const action = isIn ? t("Leave") : t("Join");
  const label = isIn ? t("Leave {channel}", { channel: labelOf(key) }) : t("Join {channel}", { channel: labelOf(key) });
  const onClick = () => isIn ? leaveChannel(key) : joinChannel(key);
  return h(
    "li",
    { "data-name": key },
    h(
      "div",
      { class: "grow" },
      h(
        "a",
        { class: "channel-name covers", href: channelPath(key), "data-testid": "result" },
        icon(iconOf(key)),
        h("bdi", { class: "cut" }, title),
      ),
      h(
        "p",
        { class: "channel-facts cut" },
        isIn && !archived && h("span", { class: "joined" }, t("Joined|state")),
        isPrivate(key) ? h("span", null, t("Private")) : address !== title && h("span", null, `#${address}`),
        isShared() && member_count !== undefined &&
          h("span", null, plural(member_count, "{count} member", "{count} members")),
        about && h(Line, { text: about, inert: true }),
      ),
    ),
    !archived &&
      h("button", { type: "button", class: "button", "aria-label": label, onClick }, action),
  );
}

/** The server lists only public channels, so the user's private ones come from the store. Offline, all joined ones do. @param {string} q @param {boolean} archived */
function useChannels(q, archived) {
  const list = usePages(q, async (cursor, signal) => {
    const page = await searchChannels({ q, cursor, limit: PAGE, show: archived ? "archived" : "active" }, signal);
    return { items: page.channels.map(({ name }) => name), next: page.next, total: page.total };
  });
  useWatch(({ type, channel_created }) => channel_created || type.startsWith("channel_"), list.reload, {
    onFocus: true,
  });
  const matches = (/** @type {string} */ key) => fold(q).split(" ").every((word) => fold(titleOf(key)).includes(word));
  const showsPublic = list.key === null && isOffline();
  const own = [...joined.value].filter((key) =>
    (showsPublic || isPrivate(key)) && !isDirect(key) && Boolean(channels.get(key)?.archived) === archived &&
    matches(key)
  );
  const keys = [...new Set([...own.sort((a, b) => titleOf(a).localeCompare(titleOf(b))), ...list.items])];
  return { ...list, keys, count: (list.total ?? 0) + own.length, isEmpty: list.isEmpty && !own.length };
}

/** @param {string[]} keys @param {string} testid */
const rows = (keys, testid) =>
  keys.length > 0 &&
  h("ul", { class: "rows box", "data-testid": testid }, keys.map((name) => h(Row, { key: name, name })));

function FirstChannel() {
  useFocus("main [name=name]", !isPhone());
  return h(
    "div",
    { class: "first-channel" },
    logo(),
    h("h2", null, t("Welcome to {team}", { team: teamName() })),
    h("p", { class: "muted" }, t("A channel is a place for one team or one topic. Most teams begin with #general.")),
    h(NewChannel, { suggestion: "general" }),
    isAdmin() &&
      h(
        "p",
        { class: "muted" },
        rich("Then <a>invite your team</a>.", { a: (text) => h("a", { class: "link", href: "/admin/people" }, text) }),
      ),
  );
}

/** @param {{ route: Route }} props */
export function Browse({ route }) {
  const [typed, onInput] = useState(route.query.get("q") ?? "");
  const q = typed.trim();
  const active = useChannels(q, false);
  const archive = useChannels(q, true);
  const isEmpty = active.isEmpty && archive.isEmpty;
  if (isEmpty && !typed && active.key === "" && archive.key === "") {
    return h(Screen, { name: "channels", title: t("Channels") }, h(FirstChannel, null));
  }
  const create = {
    type: "button",
    class: "button primary",
    "data-testid": "create-channel",
    onClick: openCreateChannel,
  };
  return h(
    Screen,
    { name: "channels", title: t("Channels"), tools: h("button", create, icon("plus"), t("Create channel")) },
    h(Filter, { label: t("Find a channel"), value: typed, onInput }),
    h(
      "p",
      { class: "meta", role: "status" },
      active.key !== null && !isEmpty && plural(active.count, "{count} channel", "{count} channels"),
    ),
    isEmpty &&
      h(Empty, { icon: "search", title: t("No results"), text: t("Check the spelling, or create this channel.") }),
    rows(active.keys, "active"),
    h(More, { list: active }),
    archive.keys.length > 0 &&
      [
        h("h2", { class: "archive-title" }, t("Archived|heading")),
        rows(archive.keys, "archive"),
        h(More, { list: archive }),
      ],
  );
}
