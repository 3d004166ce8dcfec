// The line above the composer that names the guests of a conversation. It cannot be dismissed.

import { getOrNull, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { Table } from "../../lib/signal.js";
import { channel, isDirect } from "../../store/channels.js";
import { resets } from "../../store/connection.js";
import { onEvent } from "../../store/events.js";
import { isGuestAccount, nameOf, person } from "../../store/people.js";
import { isShared, me } from "../../store/session.js";
import { counted, listed } from "./words.js";

const NAMED_MAX = 3;

/** By channel: its guests at the last read, and the people who have joined since. @type {Table<string[]>} */
const candidates = new Table();

/** @param {string} key */
async function load(key) {
  const page = await getOrNull(withQuery("/v1/directory/channels", { names: key, details: true }));
  if (page) candidates.set(key, page.channels[0]?.details?.guests ?? []);
}

/** A join causes no read, because all open pages of a large channel would send one. @param {string} key */
function follow(key) {
  load(key);
  return onEvent(({ type, channel, member, account }) => {
    if (account?.reach === "guest") load(key);
    if (!member || channel?.name !== key) return;
    const others = (candidates.peek(key) ?? []).filter((handle) => handle !== member);
    candidates.set(key, type === "member_removed" ? others : [...others, member]);
  });
}

/** @param {{ channel: string }} props */
export function GuestLine({ channel: key }) {
  const isFollowed = isShared() && !isDirect(key);
  useEffect(() => isFollowed && follow(key), [key, isFollowed, resets.value]);
  const all = (isDirect(key) ? channel(key).members : candidates.get(key)) ?? [];
  const guests = all.filter((handle) => handle !== me() && isGuestAccount(handle) && !person(handle).disabled);
  const place = isDirect(key) ? "conversation" : "channel";
  const names = guests.length > NAMED_MAX ? counted(guests.length, "guest") : listed(guests.map(nameOf));
  const verb = guests.length > NAMED_MAX ? " read" : guests.length > 1 ? ", guests, read" : ", a guest, reads";
  return guests.length > 0 && h(
    "p",
    { class: "guest-line row meta", "data-testid": "guest-line" },
    icon("eye", "s"),
    h("span", null, h("b", null, h("bdi", null, names)), `${verb} this ${place}`),
  );
}
