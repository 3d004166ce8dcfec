// The composer's menu on a phone, which has no room for the row of buttons.

import { t } from "../../lib/language.js";
import { isGuest } from "../../store/session.js";
import { openMenu } from "../ui/menu.js";
import { insert, keepSelection } from "./tools.js";
/** @import { FieldRef } from "./formats.js" */

/**
 * @param {HTMLElement} button @param {FieldRef} field
 * @param {{ showsFormats: boolean, toggleFormats: () => unknown, showCommands: (button: HTMLElement, field: FieldRef) => unknown,
 *   sendLater?: (anchor: Element) => unknown, askPoll: () => unknown }} actions
 */
export function openMore(button, field, { showsFormats, toggleFormats, showCommands, askPoll, sendLater }) {
  const restore = keepSelection(field);
  const atCaret = (/** @type {() => unknown} */ run) => () => {
    restore();
    run();
  };
  const files = /** @type {HTMLElement | null | undefined} */ (button.parentElement?.querySelector("[type=file]"));
  openMenu(button, {
    label: t("Attach or format"),
    items: [
      { label: t("Attach files"), icon: "attach", run: () => files?.click() },
      { label: t("New poll"), icon: "poll", run: askPoll },
      { label: t("Mention somebody"), icon: "at", run: atCaret(() => insert(field, "@")) },
      {
        label: showsFormats ? t("Hide formatting") : t("Show formatting"),
        icon: "format",
        run: atCaret(toggleFormats),
      },
      !isGuest() && { label: t("Commands and shortcuts"), icon: "slash", run: () => showCommands(button, field) },
      sendLater && { label: t("Send later"), icon: "clock", run: () => sendLater(button) },
    ],
  });
}
