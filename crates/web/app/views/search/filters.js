// The chips that narrow a search to an author, a conversation, a time or a kind of message.

import { DAY_FIELD } from "../../lib/days.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { rich, t } from "../../lib/language.js";
import { findChannel, iconOf, isDirect, isPrivate, labelOf, searchChannels, titleOf } from "../../store/channels.js";
import { joined } from "../../store/joined.js";
import { nameOf } from "../../store/people.js";
import { isShared, me } from "../../store/session.js";
import { fold } from "../../text/found.js";
import { Combobox } from "../ui/combobox.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { matchPeople, personLine } from "../ui/people-picker.js";
import { openPopover } from "../ui/popover.js";
import { authorValue, placeValue } from "./names.js";
import { RECENT, showPeriod, withPeriod, withRecent } from "./period.js";
import { hasFlag, valuesOf, withFilters, withFlag } from "./query.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Match } from "../ui/combobox.js" */

/** The choices of "More filters". @type {{ flag: string, sign: IconName, label: string, needsAccount?: boolean }[]} */
const FLAGS = [
  { flag: "has:link", sign: "link", label: t("Has link") },
  { flag: "has:star", sign: "pin", label: t("Pinned") },
  { flag: "is:thread", sign: "thread", label: t("In a thread|filter") },
  { flag: "is:saved", sign: "later", label: t("Saved|messages"), needsAccount: true },
  { flag: "to:me", sign: "at", label: t("To me"), needsAccount: true },
];

/** A cluster without accounts has authors without an account. @param {string} typed @param {AbortSignal} signal */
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
      h(Combobox, { label, name: "find", placeholder: t("Type a name"), find, onPick, autofocus: true }),
    );
  });

/** @param {(first: string, last: string) => void} choose */
const askForDays = (choose) =>
  openDialog({ title: t("Choose days"), class: "narrow" }, (close) => {
    const send = (/** @type {Record<string, string>} */ { first, last }) => {
      close();
      return Promise.resolve(choose(first, last));
    };
    const hint = t("Both days are included. You can leave one of them empty.");
    return h(
      Form,
      { action: t("Search"), testid: "period", send, cancel: close },
      h(Field, { ...DAY_FIELD, label: t("First day"), name: "first" }),
      h(Field, { ...DAY_FIELD, label: t("Last day"), name: "last", hint }),
    );
  });

/** @param {Element} anchor @param {string} typed @param {(query: string) => void} search */
function openPeriods(anchor, typed, search) {
  /** @param {string} first @param {string} last */
  const choose = (first, last) => search(withPeriod(typed, first, last));
  openMenu(anchor, {
    label: t("Time|period"),
    items: [
      { label: t("Today"), run: () => choose("today", "today") },
      { label: t("Yesterday"), run: () => choose("yesterday", "yesterday") },
      ...[...RECENT].map(([count, label]) => ({ label, run: () => search(withRecent(typed, count)) })),
      "-",
      { label: t("Choose days"), run: () => askForDays(choose) },
    ],
  });
}

/**
 * A chip with a value removes it. Any other one opens its choices, or sets the only one.
 * @param {{ sign: IconName, label: string, value: Child, open: (anchor: Element) => unknown, clear?: () => void, hasChoices?: boolean }} props
 */
const Chip = ({ sign, label, value, open, clear, hasChoices = true }) =>
  h(
    "button",
    {
      type: "button",
      class: "chip",
      "aria-pressed": Boolean(value),
      onClick: (/** @type {any} */ event) => value ? clear?.() : open(event.currentTarget),
    },
    icon(sign),
    h("span", { class: "cut" }, value || label),
    (value || hasChoices) && icon(value ? "close" : "down", "s"),
  );

/** @param {string} text */
const bold = (text) => h("b", null, h("bdi", null, text));

/** Only a possible username is looked up. Any other value is a name already. @param {string} value */
const shownName = (value) => /^[!-+\--~]+$/.test(value) ? nameOf(value) : value;

/** @param {string} author the value of `from:` */
const showAuthor = (author) =>
  rich("From {name}", { name: bold(shownName(/^me$/i.test(author) ? me() : author.replace(/^@/, ""))) });

/** @param {string} place the value of `in:` */
function showPlace(place) {
  const name = place.replace(/^[@#]/, "");
  if (!name) return null;
  if (place.startsWith("@")) return rich("With {names}", { names: bold(shownName(name)) });
  const key = /^[\w-]+$/.test(name) && findChannel(name)?.name;
  if (!key) return rich("In {channel}", { channel: bold(name) });
  const label = bold(labelOf(key).replace(/^#/, ""));
  return isDirect(key) ? rich("With {names}", { names: label }) : rich("In {channel}", { channel: label });
}

/** A chip for files, one for each other active flag, and a menu of the rest. @param {string} query @param {(flag: string, isOn: boolean) => void} set */
function flagChips(query, set) {
  const chip = (/** @type {typeof FLAGS[number]} */ { flag, sign, label }) =>
    h(Chip, {
      key: flag,
      sign,
      label,
      value: hasFlag(query, flag) && bold(label),
      open: () => set(flag, true),
      clear: () => set(flag, false),
      hasChoices: false,
    });

  const offered = FLAGS.filter(({ flag, needsAccount }) => !hasFlag(query, flag) && (!needsAccount || isShared()));
  const items = offered.map(({ flag, sign, label }) => ({ label, icon: sign, run: () => set(flag, true) }));
  const label = t("More filters");
  return [
    chip({ flag: "has:file", sign: "attach", label: t("Has file") }),
    ...FLAGS.filter(({ flag }) => hasFlag(query, flag)).map(chip),
    items.length > 0 &&
    h(Chip, { key: "more", sign: "plus", label, value: null, open: (anchor) => openMenu(anchor, { label, items }) }),
  ];
}

/** @param {{ query: string, typed: string, search: (query: string) => void }} props */
export function Filters({ query, typed, search }) {
  const [author] = valuesOf(query, "from");
  const [place] = valuesOf(query, "in");
  const period = showPeriod(query);
  const set = (/** @type {"from" | "in"} */ filter) => (/** @type {string | null} */ value = null) =>
    search(withFilters(typed, { [filter]: value }));
  return h(
    "div",
    { class: "chips" },
    h(Chip, {
      sign: "person",
      label: t("From|author"),
      value: author && showAuthor(author),
      open: finder(t("Written by"), matchAuthors, (handle) => authorValue(handle).then(set("from"))),
      clear: set("from"),
    }),
    h(Chip, {
      sign: place?.startsWith("@") ? "at" : "hash",
      label: t("In|conversation"),
      value: place && showPlace(place),
      open: finder(t("In the conversation"), matchChannels, (key) => placeValue(key).then(set("in"))),
      clear: set("in"),
    }),
    h(Chip, {
      sign: "date",
      label: t("Any time"),
      value: period && bold(period),
      open: (anchor) => openPeriods(anchor, typed, search),
      clear: () => search(withPeriod(typed)),
    }),
    flagChips(query, (flag, isOn) => search(withFlag(typed, flag, isOn))),
  );
}
