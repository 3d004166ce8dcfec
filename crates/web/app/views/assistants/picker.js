// Chooses public, private and direct conversations by their names.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { iconOf, labelOf, partnersOf, searchChannels, titleOf } from "../../store/channels.js";
import { joined } from "../../store/joined.js";
import { loadPeople } from "../../store/people.js";
import { fold } from "../../text/found.js";
import { chosenChip, Combobox } from "../ui/combobox.js";

const MATCHES_MAX = 20;

/** @param {string} key */
const line = (key) => [icon(iconOf(key), "s"), h("bdi", { class: "cut" }, titleOf(key))];

/** The server finds only public channels. The user's own conversations come first. @param {string} typed @param {AbortSignal} signal */
async function find(typed, signal) {
  const q = typed.replace(/^[#@]/, "");
  const own = [...joined.peek()];
  const [page] = await Promise.all([
    searchChannels({ q, limit: MATCHES_MAX }, signal).catch(() => null),
    loadPeople(own.flatMap(partnersOf)),
  ]);
  const fitting = own.filter((key) =>
    fold([titleOf(key), ...partnersOf(key).filter(() => iconOf(key) === "person")].join(" ")).includes(fold(q))
  );
  const keys = new Set([...fitting, ...page?.channels.map(({ name }) => name) ?? []]);
  return [...keys].map((value) => ({ value, content: line(value) }));
}

/** @param {{ chosen: string[], onChange: (keys: string[]) => void }} props */
export function ConversationPicker({ chosen, onChange }) {
  const pick = (/** @type {string} */ key) => {
    const remove = () => onChange(chosen.filter((other) => other !== key));
    return chosenChip({ key, name: labelOf(key), remove }, line(key));
  };
  return h(Combobox, {
    label: t("Conversations"),
    name: "channel",
    placeholder: chosen.length ? t("Add…") : t("Type the name of a channel or a person"),
    quiet: true,
    hidden: chosen,
    find,
    onPick: (key) => onChange([...chosen, key]),
    onErase: () => onChange(chosen.slice(0, -1)),
  }, chosen.length > 0 && chosen.map(pick));
}
