// The list of all commands and global shortcuts, at the composer's button.

import { ApiError } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { apps, loadApps } from "../../store/apps.js";
import { openChannel } from "../../store/router.js";
import { Combobox } from "../ui/combobox.js";
import { openPopover } from "../ui/popover.js";
import { apply } from "./apply.js";
import { commandChoices, commandOf } from "./commands.js";
import { keepSelection } from "./tools.js";
/** @import { FieldRef } from "./formats.js" */

const NONE = t("No app has commands or shortcuts yet. An admin can add apps.");

/** @param {string} typed */
const choicesOf = (typed) => commandChoices(typed, openChannel() ?? "");

/** @param {string} typed */
async function find(typed) {
  if ((!typed || !apps.peek()) && !await loadApps()) throw new ApiError();
  return choicesOf(typed.replace(/^\//, "")).map(({ name, content }) => ({ value: name, content }));
}

/** A chosen command goes before the draft, which becomes its arguments. @param {HTMLElement} button @param {FieldRef} field */
export function openLauncher(button, field) {
  const label = t("Commands and shortcuts");
  const restore = keepSelection(field);
  const { closed } = openPopover(button, { label, testid: "launcher", class: "app-options wide" }, (close) => {
    const onPick = async (/** @type {string} */ name) => {
      const { text, onTake } = choicesOf("").find((one) => one.name === name) ?? {};
      close();
      await closed;
      const old = commandOf(field.current?.value ?? "");
      if (text) apply(field.current, { from: 0, to: old ? old.length + 1 : 0, text: `${text} ` });
      onTake?.();
    };
    const advise = (/** @type {string} */ typed) => typed ? "" : NONE;
    return h(Combobox, { label, name: "command", placeholder: t("Search"), autofocus: true, find, onPick, advise });
  });
  closed.then(restore);
}
