// The line above the composer that names the guests of a conversation. It cannot be dismissed.

import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { listed, richPlural } from "../../lib/language.js";
import { Table } from "../../lib/signal.js";
import { channel, isDirect, readGuests } from "../../store/channels.js";
import { resets } from "../../store/connection.js";
import { onEvent } from "../../store/events.js";
import { isGuestAccount, nameOf, person } from "../../store/people.js";
import { isShared, me } from "../../store/session.js";

const NAMED_MAX = 3;

/** By channel: its guests at the last read, and the people who have joined since. @type {Table<string[]>} */
const candidates = new Table();

/** @param {string} key */
async function load(key) {
  const guests = await readGuests(key);
  if (guests) candidates.set(key, guests);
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

/** @param {string} key @param {string[]} guests */
function sentenceOf(key, guests) {
  const count = guests.length;
  const b = (/** @type {import("../../lib/dom.js").Child[]} */ text) => h("b", null, h("bdi", null, text));
  if (count > NAMED_MAX) {
    return isDirect(key)
      ? richPlural(
        count,
        "<b>{count} guest</b> reads this conversation",
        "<b>{count} guests</b> read this conversation",
        { b },
      )
      : richPlural(count, "<b>{count} guest</b> reads this channel", "<b>{count} guests</b> read this channel", { b });
  }
  const values = { b, names: listed(guests.map(nameOf)) };
  return isDirect(key)
    ? richPlural(
      count,
      "<b>{names}</b>, a guest, reads this conversation",
      "<b>{names}</b>, guests, read this conversation",
      values,
    )
    : richPlural(
      count,
      "<b>{names}</b>, a guest, reads this channel",
      "<b>{names}</b>, guests, read this channel",
      values,
    );
}

/** @param {{ channel: string }} props */
export function GuestLine({ channel: key }) {
  const isFollowed = isShared() && !isDirect(key);
  useEffect(() => isFollowed && follow(key), [key, isFollowed, resets.value]);
  const all = (isDirect(key) ? channel(key).members : candidates.get(key)) ?? [];
  const guests = all.filter((handle) => handle !== me() && isGuestAccount(handle) && !person(handle).disabled);
  return guests.length > 0 && h(
    "p",
    { class: "guest-line row meta", "data-testid": "guest-line" },
    icon("eye", "s"),
    h("span", null, sentenceOf(key, guests)),
  );
}
