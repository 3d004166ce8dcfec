// A message in plain words, for notifications and screen readers.

import { plural, t } from "../../lib/language.js";
import { isSaved } from "../../store/later.js";
import { nameOf } from "../../store/people.js";
import { viaOf } from "../people/author.js";
import { localText } from "../text/stock.js";
import { spokenText } from "../text/text.js";
/** @import { Message } from "../../api/types.js" */

/** @typedef {Pick<Message, "id" | "channel" | "user" | "text"> & Partial<Pick<Message, "extras" | "files" | "via" | "call" | "forwarded">>} Said */

const TEXT_MAX = 300;

/** A program can choose any name, so its account stands beside it. @param {Said} message */
export function senderOf({ user, extras, via }) {
  const alias = typeof extras?.username === "string" ? extras.username.trim().slice(0, 80) : "";
  const assistant = viaOf({ user, via });
  const name = assistant ? t("{name} via {assistant}", { name: nameOf(user), assistant }) : nameOf(user);
  return alias && alias !== user ? `${alias} (${name})` : name;
}

/** @param {Said} message */
export const gistOf = (message) =>
  (spokenText(localText(message)) || (message.files?.map(({ name }) => name).join(", ") ?? "")).slice(0, TEXT_MAX);

/** What a sighted reader sees beside the text. @param {import("../../store/messages.js").Message} message */
export function marksOf({ id, poll, files = [], edited_at, starred_by, deleted_at }) {
  if (deleted_at) return [];

  return [
    poll && t("Poll"),
    files.length > 0 && plural(files.length, "{count} file", "{count} files"),
    edited_at && t("edited"),
    starred_by.length > 0 && t("pinned|message"),
    isSaved(id) && t("Saved|for later"),
  ];
}
