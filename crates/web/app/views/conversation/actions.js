// The actions on a message that the first load needs. `commands.js` has the others.

import { t } from "../../lib/language.js";
import { canEdit, star } from "../../store/actions.js";
import { go, route } from "../../store/router.js";
import { me } from "../../store/session.js";
import { focusComposer } from "../composer/composer.js";
import { announce } from "../ui/announce.js";
/** @import { Message } from "../../store/messages.js" */
/** @import { Reader } from "./reader.js" */

/** Opens a thread beside the conversation. Null closes it. @param {string | null} id */
export function openThread(id) {
  const { path, parts, query } = route.peek();
  if (id && id === query.get("thread")) focusComposer({ channel: parts[0], thread: id });
  else go(id ? `${path}?thread=${id}` : path);
}

/** @param {Message} message */
export function toggleStar(message) {
  const isOn = !message.starred_by.includes(me());
  star(message, isOn);
  announce(isOn ? t("Pinned for everybody here.") : t("Your pin was removed."));
}

/** An editor that was open keeps its typed text as a draft. @param {Message} message @param {Reader} reader */
export function edit(message, reader) {
  if (canEdit(message)) reader.editing.value = message.id;
}

/** @param {string} text */
export const copyText = async (text) => (await import("../ui/form.js")).copy(text);
