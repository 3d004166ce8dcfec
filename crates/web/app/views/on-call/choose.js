// The values inside a sentence. Each opens a menu, or a search if there are many choices.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { loadPeople, nameOf } from "../../store/people.js";
import { matchWithPrivate } from "../channels/matches.js";
import { OWN_BOT } from "../conversation/receivers.js";
import { Avatar } from "../ui/avatar.js";
import { Combobox } from "../ui/combobox.js";
import { chosenMark, openMenu } from "../ui/menu.js";
import { matchPeople, personLine } from "../ui/people-picker.js";
import { openPopover } from "../ui/popover.js";
import { button } from "./parts.js";
/** @import { OnCallTeam } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */
/** @import { Match } from "../ui/combobox.js" */

/**
 * Without `open`, the value is plain text.
 * @param {string} label @param {Child} value @param {false | ((anchor: HTMLElement) => unknown)} open
 */
export const choiceButton = (label, value, open) =>
  open
    ? button([h("span", { class: "unseen" }, `${label}: `), value, icon("down")], open, {
      class: "on-call-choice",
      "aria-haspopup": "dialog",
    })
    : h("b", { class: "on-call-value" }, value);

/**
 * @template T
 * @param {{ label: string, value: T, values: T[], show: (value: T) => string }} choice
 * @param {false | ((value: T) => unknown)} choose
 */
export function choice({ label, value, values, show }, choose) {
  return choiceButton(
    label,
    show(value),
    choose && ((anchor) => {
      const items = values.map((one) => ({
        label: show(one),
        hint: one === value && chosenMark(),
        run: () => one !== value && choose(one),
      }));
      const { element } = openMenu(anchor, { label, items, class: "on-call-choices" });
      element.querySelectorAll("button")[values.indexOf(value)]?.focus();
    }),
  );
}

/**
 * @param {HTMLElement} anchor
 * @param {{ label: string, find: (typed: string, signal: AbortSignal) => Promise<Match[]>, hidden?: string[] }} search
 * @param {(value: string) => unknown} choose
 */
export const openSearch = (anchor, search, choose) =>
  openPopover(anchor, { label: search.label, class: "on-call-search" }, (close) => {
    const onPick = (/** @type {string} */ value) => {
      close();
      choose(value);
    };
    return h(Combobox, { ...search, name: "choice", placeholder: t("Type a name"), autofocus: true, onPick });
  });

/** Offers the team's members until a name is typed. @param {OnCallTeam} team @param {string[]} hidden */
export function personSearch(team, hidden = []) {
  const members = team.members.filter((user) => !hidden.includes(user));
  /** @param {string} typed @param {AbortSignal} signal */
  const find = async (typed, signal) => {
    if (typed || !members.length) return matchPeople(typed, signal);

    await loadPeople(members.slice(0, 100));
    return members.map((value) => ({ value, content: personLine(value) }));
  };
  return { label: t("Person"), hidden: [...hidden, OWN_BOT], find };
}

/** @param {string} handle @param {string} name */
export const personValue = (
  handle,
  name = nameOf(handle),
) => [h(Avatar, { handle, size: "xs" }), h("bdi", { class: "cut" }, name)];

/** @param {string} shown @param {false | ((key: string) => unknown)} choose */
export const channelChoice = (shown, choose) =>
  choiceButton(
    t("Channel"),
    h("bdi", { class: "cut" }, shown),
    choose && ((anchor) => openSearch(anchor, { label: t("Channel"), find: matchWithPrivate }, choose)),
  );
