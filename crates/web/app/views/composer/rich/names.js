// The names that the formatted field shows in the place of usernames, channels and emoji.

import { customEmoji } from "../../../emoji/custom.js";
import { emojiOf } from "../../../emoji/emoji.js";
import { findGroup } from "../../../store/groups.js";
import { channelName, personName } from "../../text/known.js";

/** @type {import("./read.js").Namer} */
export function nameOf({ kind, text, target }) {
  if (kind === "emoji") {
    const label = emojiOf(target);
    const picture = label ? "" : customEmoji(target);
    return label || picture ? { label: label ?? text, picture } : undefined;
  }
  // `@Priya` may be the beginning of another person's full name, which is looked up when the text is sent.
  if (text.slice(1) !== target) return undefined;
  const isGroup = kind === "group" || (kind === "mention" && findGroup(target));
  const name = isGroup ? target : kind === "channel" ? channelName(target) : personName(target);
  return name ? { label: text[0] + name } : undefined;
}
