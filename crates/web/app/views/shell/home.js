// Chooses the conversation for the path `/`, and remembers the one that was open last.

import { channelApi, getOrNull } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useLayoutEffect } from "../../lib/hooks.js";
import { findChannel } from "../../store/channels.js";
import { skipUnread } from "../../store/inbox.js";
import { isJoined, isJoinedKnown, join } from "../../store/joined.js";
import { read, write } from "../../store/keep.js";
import { channelPath, replace, route } from "../../store/router.js";
import { isAdmin, isGuest, me, session } from "../../store/session.js";
import { sidebarKeys } from "../../store/sidebar.js";
import { Loading } from "../ui/loading.js";
import { inPane } from "../ui/on-demand.js";

const keptName = () => `last:${me()}`;

/** A newcomer begins in #general. Without that channel, the list of channels offers to create one. */
async function firstPlace() {
  if (isGuest()) return "/inbox";
  const page = await getOrNull("/v1/channels?limit=100");
  if (page?.channels.length === 0 && isAdmin() && !session.peek()?.team) return "/setup";
  const general = page?.channels.find(({ name }) => name === "general") ??
    (page?.has_more ? (await getOrNull(channelApi("general")))?.channel : null);
  if (!general || general.archived) return "/channels";
  // The history before the user came is not unread.
  await join("general").then(() => skipUnread("general")).catch(() => {});
  return channelPath("general");
}

export function Home() {
  const isKnown = isJoinedKnown.value;
  useLayoutEffect(() => {
    if (!isKnown) return;
    const shown = sidebarKeys();
    const key = [read(keptName(), ""), "general", ...shown].find((key) => shown.includes(key));
    if (key) return replace(channelPath(key));
    const asked = route.peek();
    firstPlace().then((path) => route.peek() === asked && replace(path));
  }, [isKnown]);
  return inPane(h(Loading, {}));
}

/** Notes the open conversation. A path with a channel's new name leads to its key. @param {{ name: string }} props */
export function Visit({ name }) {
  const key = findChannel(name)?.name ?? name;
  const isOwn = isJoined(key);
  useEffect(() => {
    const { parts, query } = route.peek();
    if (key !== name) replace(channelPath(key, parts[1], query.get("thread")));
    else if (isOwn) write(keptName(), key);
  }, [name, key, isOwn]);
  return null;
}
