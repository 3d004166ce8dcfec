// Chooses people by any part of their name. The server finds them.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { absenceOf, nameOf, person, searchPeople } from "../../store/people.js";
import { Avatar, guestMark } from "./avatar.js";
import { chosenChip, Combobox } from "./combobox.js";

const MATCHES_MAX = 20;

/** Two people may have the same name, so the username stands beside it. @param {string} handle */
export const personLine = (handle) => [
  h(Avatar, { handle, size: "s" }),
  h(
    "span",
    { class: "cut" },
    h("b", null, h("bdi", null, nameOf(handle))),
    nameOf(handle) !== handle && [" ", h("bdi", { class: "muted" }, handle)],
  ),
  guestMark(handle),
  absenceOf(person(handle)) && h("span", { class: "meta absence" }, absenceOf(person(handle))),
];

/**
 * Active people come before those who have never joined.
 * @param {string} typed @param {AbortSignal} signal
 * @param {string} [channel] The members of this channel come last, with a note.
 */
export async function matchPeople(typed, signal, channel) {
  const { users } = await searchPeople({ q: typed, channel, limit: channel ? 100 : MATCHES_MAX }, signal);
  const note = h("span", { class: "meta end" }, t("Already in|a member of the channel"));
  const rank = (/** @type {typeof users[number]} */ user) => user.member ? 2 : absenceOf(user) ? 1 : 0;
  const ordered = users.toSorted((a, b) => rank(a) - rank(b));
  return ordered.map(({ handle, member }) => ({ value: handle, content: [personLine(handle), member && note] }));
}

/**
 * @param {{ label: string, chosen: string[], onChange: (handles: string[]) => void, exclude?: string[],
 *   channel?: string, autofocus?: boolean, quiet?: boolean, find?: typeof matchPeople }} props
 */
export function PeoplePicker(props) {
  const { label, chosen, onChange, exclude = [], channel, autofocus, quiet, find = matchPeople } = props;
  const pick = (/** @type {string} */ handle) => {
    const name = nameOf(handle);
    const remove = () => onChange(chosen.filter((other) => other !== handle));
    const content = [h(Avatar, { handle, size: "xs" }), h("bdi", { class: "cut" }, name)];
    return chosenChip({ key: handle, name, remove }, content);
  };
  return h(Combobox, {
    label,
    name: "person",
    placeholder: chosen.length ? (quiet ? t("Add…") : "") : t("Type a name"),
    autofocus,
    quiet,
    hidden: [...chosen, ...exclude],
    find: (typed, signal) => find(typed, signal, channel),
    onPick: (handle) => onChange([...chosen, handle]),
    onErase: () => onChange(chosen.slice(0, -1)),
  }, chosen.length > 0 && chosen.map(pick));
}
