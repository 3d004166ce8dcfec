// Chooses several channels by their names.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { labelOf } from "../../store/channels.js";
import { channelLine, matchChannels } from "../channels/matches.js";
import { chosenChip, Combobox } from "../ui/combobox.js";

/** @param {{ label: string, chosen: string[], onChange: (keys: string[]) => void, find?: typeof matchChannels }} props */
export function ChannelPicker({ label, chosen, onChange, find = matchChannels }) {
  const chip = (/** @type {string} */ key) => {
    const remove = () => onChange(chosen.filter((other) => other !== key));
    return chosenChip({ key, name: labelOf(key), remove, class: "pick channel-pick" }, channelLine(key));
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
