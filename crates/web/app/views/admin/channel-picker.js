// Chooses several channels by their names.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { channels, isDirect, isPrivate, labelOf, titleOf } from "../../store/channels.js";
import { fold } from "../../text/found.js";
import { chosenChip, Combobox } from "../ui/combobox.js";
import { channelLine, matchChannels } from "./parts.js";

/** The server finds only public channels, so the admin's private ones come from the store. @type {typeof matchChannels} */
export async function matchWithPrivate(typed, signal) {
  const fits = (/** @type {string} */ key) =>
    isPrivate(key) && !isDirect(key) && channels.peek(key)?.title && !channels.peek(key)?.archived &&
    fold(titleOf(key)).includes(fold(typed));
  const own = [...channels.keys()].filter(fits).map((value) => ({ value, content: [channelLine(value)] }));
  return [...await matchChannels(typed, signal), ...own];
}

/** @param {{ label: string, chosen: string[], onChange: (keys: string[]) => void, find?: typeof matchChannels }} props */
export function ChannelPicker({ label, chosen, onChange, find = matchChannels }) {
  const chip = (/** @type {string} */ key) => {
    const remove = () => onChange(chosen.filter((other) => other !== key));
    return chosenChip({ key, name: labelOf(key), remove, class: "pick admin-pick" }, channelLine(key));
  };
  return h(Combobox, {
    label,
    name: "channel",
    placeholder: chosen.length ? t("Add…") : t("None. Type a name to add one"),
    quiet: true,
    hidden: chosen,
    find,
    onPick: (key) => onChange([...chosen, key]),
    onErase: () => onChange(chosen.slice(0, -1)),
  }, chosen.length > 0 && chosen.map(chip));
}
