// The chips that narrow a search to an author, a conversation or a time.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { findChannel, iconOf, isPrivate, labelOf, searchChannels, titleOf } from "../../store/channels.js";
import { joined } from "../../store/joined.js";
import { nameOf } from "../../store/people.js";
import { isShared } from "../../store/session.js";
import { fold } from "../../text/found.js";
import { Combobox } from "../ui/combobox.js";
import { openMenu } from "../ui/menu.js";
import { matchPeople, personLine } from "../ui/people-picker.js";
import { openPopover } from "../ui/popover.js";
import { filterOf, withFilter } from "./query.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Match } from "../ui/combobox.js" */

/** By the number of days, with today. @type {Record<string, string>} */
export const PERIODS = { 1: "Today", 7: "Last 7 days", 30: "Last 30 days", 90: "Last 90 days", 365: "Last 12 months" };

/** An open cluster has authors without an account. @param {string} typed @param {AbortSignal} signal */
async function matchAuthors(typed, signal) {
  const matches = await matchPeople(typed, signal);
  const isOffered = !isShared() && /^\S+$/.test(typed) && !matches.some(({ value }) => value === typed);
  return isOffered ? [...matches, { value: typed, content: personLine(typed) }] : matches;
}

/** The user's own conversations come first. @param {string} typed @param {AbortSignal} signal */
async function matchChannels(typed, signal) {
  const page = await searchChannels({ q: typed, show: "all", limit: 20 }, signal);
  const own = [...joined.peek()].filter((key) =>
    (isPrivate(key) || !typed) && fold(titleOf(key)).includes(fold(typed))
  );
  const keys = new Set([...own.slice(0, 20), ...page.channels.map(({ name }) => name)]);
  return [...keys].map((key) => ({
    value: key,
    content: [icon(iconOf(key)), h("bdi", { class: "cut" }, titleOf(key))],
  }));
}

/**
 * @param {string} label
 * @param {(typed: string, signal: AbortSignal) => Promise<Match[]>} find
 * @param {(value: string) => void} choose
 */
const finder = (label, find, choose) => (/** @type {Element} */ anchor) =>
  openPopover(anchor, { label, testid: "finder" }, (close) => {
    const onPick = (/** @type {string} */ value) => {
      close();
      choose(value);
    };
    return h(
      "div",
      { class: "finder" },
      h(Combobox, { label, name: "find", placeholder: "Type a name", find, onPick, autofocus: true }),
    );
  });

/** A chip with a value removes it, and any other one opens its choices. @param {{ sign: IconName, label: string, value: Child, open: (anchor: Element) => unknown, clear: () => void }} props */
const Chip = ({ sign, label, value, open, clear }) =>
  h(
    "button",
    {
      type: "button",
      class: "chip",
      "aria-pressed": Boolean(value),
      onClick: (/** @type {any} */ event) => value ? clear() : open(event.currentTarget),
    },
    icon(sign),
    h("span", { class: "cut" }, value || label),
    icon(value ? "close" : "down", "s"),
  );

/** @param {{ query: string, days: string, search: (change: { query?: string, days?: string }) => void, typed: string }} props */
export function Filters({ query, typed, days, search }) {
  const [author, place] = [filterOf(query, "from"), filterOf(query, "in")];
  const set = (/** @type {"from" | "in"} */ filter) => (/** @type {string | null} */ value = null) =>
    search({ query: withFilter(typed, filter, value) });
  const periods = Object.entries(PERIODS).map(([days, label]) => ({ label, run: () => search({ days }) }));
  const bold = (/** @type {string} */ text) => h("b", null, h("bdi", null, text));
  return h(
    "div",
    { class: "chips" },
    h(Chip, {
      sign: "person",
      label: "From",
      value: author && ["From ", bold(nameOf(author))],
      open: finder("Written by", matchAuthors, set("from")),
      clear: set("from"),
    }),
    h(Chip, {
      sign: "hash",
      label: "In",
      value: place && ["In ", bold(labelOf(findChannel(place)?.name ?? place).replace(/^#/, ""))],
      open: finder("In the conversation", matchChannels, set("in")),
      clear: set("in"),
    }),
    h(Chip, {
      sign: "date",
      label: "Any time",
      value: days && bold(PERIODS[days]),
      open: (anchor) => openMenu(anchor, { label: "Time", items: periods }),
      clear: () => search({ days: "" }),
    }),
  );
}
