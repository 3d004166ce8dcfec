// The messages that the server will send, soonest first.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { isWaitingMessage, scheduled } from "../../store/later.js";
import { channelPath } from "../../store/router.js";
import { editable } from "../../text/escape.js";
import { actionButton } from "../inbox/card.js";
import { newMessage } from "../people/entrance.js";
import { showWhen } from "../times/when.js";
import { copy } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { Empty } from "../ui/screen.js";
import { askToDelete, edit, reschedule, sendNow } from "./changes.js";
import { destination, Entries, Entry, pictureOf, textButton } from "./entry.js";
/** @import { Scheduled as Waiting } from "../../api/types.js" */

export const waiting = () => scheduled.value.filter(isWaitingMessage);

/** @param {Waiting} one */
function row(one) {
  const { id, at, text, files, thread } = one;
  const place = { channel: one.channel ?? "", thread };
  const openMore = (/** @type {Element} */ button) =>
    openMenu(button, {
      label: t("Scheduled message"),
      align: "end",
      items: [
        { label: t("Change the time"), icon: "clock", run: () => reschedule(button, id, "send") },
        { label: t("Copy text"), icon: "copy", run: () => copy(editable(text)) },
        "-",
        { label: t("Delete"), icon: "delete", danger: true, run: () => askToDelete(id) },
      ],
    });
  const about = [
    h("b", null, showWhen(at)),
    " · ",
    destination(place),
    files.length > 0 && ` · ${plural(files.length, "{count} file", "{count} files")}`,
  ];
  return h(
    Entry,
    { key: id, picture: pictureOf(place), about, text, href: channelPath(place.channel, null, thread) },
    actionButton({ label: t("More actions"), icon: "more", key: "", run: openMore }),
    textButton(t("Edit"), () => edit(one)),
    textButton(t("Send now"), () => sendNow(id)),
  );
}

export function Scheduled() {
  const rows = waiting().map(row);
  const text = t("Choose “Send later” beside Send. It works even while your devices are off.");
  const begin = h("button", { type: "button", class: "button", onClick: newMessage }, icon("edit"), t("New message"));
  return rows.length
    ? h(Entries, { rows })
    : h(Empty, { icon: "clock", title: t("Nothing is scheduled"), text }, begin);
}
