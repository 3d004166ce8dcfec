// Takes one file out of a sent message: the choice of the file, and the question before it is lost.

import { urlOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { canDelete, removeFile } from "../../store/actions.js";
import { isGrowing } from "../../store/streams.js";
import { typed } from "../../text/escape.js";
import { kindOf, showFacts, thumbnailPath } from "../files/describe.js";
import { confirmed, openDialog } from "../ui/dialog.js";
/** @import { Message } from "../../store/messages.js" */
/** @import { Attached } from "../files/describe.js" */
/** @import { Item } from "../ui/menu.js" */

/** @param {Message} message @param {Attached} file @param {() => void} [closeList] */
async function askToRemove(message, { id, name }, closeList) {
  const text = t("The file is deleted for everybody, and the message stays. Forwarded copies stay, too.");
  if (!await confirmed({ title: t("Remove {name}?", { name }), text, action: t("Remove"), danger: true })) return;

  closeList?.();
  removeFile(message, id);
}

/** Pasted pictures have the same name, so each row shows its own. @param {Attached} file @param {() => void} onClick */
function row(file, onClick) {
  const label = t("Remove {name}", { name: file.name });
  const picture = kindOf(file) === "image" && h("img", { src: urlOf(thumbnailPath(file.id)), alt: "" });
  return h(
    "li",
    { key: file.id, class: "file" },
    h("span", { class: "tile" }, picture || icon("file")),
    h(
      "span",
      { class: "grow" },
      h("b", { class: "cut" }, h("bdi", null, file.name)),
      h("span", { class: "meta cut" }, showFacts(file)),
    ),
    h("button", { type: "button", class: "tool", title: label, "aria-label": label, onClick }, icon("delete")),
  );
}

/** @param {Message} message @param {Attached[]} files */
const openList = (message, files) =>
  openDialog(
    { title: t("Remove a file"), testid: "remove-file", class: "narrow" },
    (close) => h("ul", { class: "removable" }, files.map((file) => row(file, () => askToRemove(message, file, close)))),
  );

/** A message that is only one file has "Delete" instead. @param {Message} message @returns {Item} */
export function removeFileItem(message) {
  // The menu must also open for a broken message, so that it can be deleted.
  const files = message.files?.filter(Boolean) ?? [];
  if (!files.length || !canDelete(message) || isGrowing(message)) return false;
  if (files.length > 1) return { label: t("Remove a file"), icon: "attach", run: () => openList(message, files) };

  const hasWords = typed(message.text) !== files[0].name;
  return hasWords && { label: t("Remove the file"), icon: "attach", run: () => askToRemove(message, files[0]) };
}
