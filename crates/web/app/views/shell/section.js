// One section of the sidebar. Rows never move under the pointer, so updates wait while it is at or below the section.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { computed } from "../../lib/signal.js";
import { countIn } from "../../store/inbox.js";
import { showsOnlyUnread } from "../../store/preferences.js";
import { openChannel } from "../../store/router.js";
import { isGuest } from "../../store/session.js";
import { layout, sectionTitle, stored } from "../../store/sidebar.js";
import { newMessage } from "../people/entrance.js";
import { isBold } from "../ui/back.js";
import { aimedIn, useSteady, withoutNew } from "../ui/steady.js";
import { attempt } from "../ui/toast.js";
import { arranging, menuButton, menus, Row } from "./rows.js";
/** @import { Section as Stored } from "../../store/sidebar.js" */

const choices = computed(() => [layout.value, showsOnlyUnread.value]);

/** The user's own changes of the layout show at once. @param {string[]} wanted @param {string[]} all @param {number} place */
function useKeys(wanted, all, place) {
  const aimedIndex = Number(aimedIn("[data-section]")?.getAttribute("data-place") ?? -1);
  // A row of a folded section stays after it was read. A new row would move the sections below.
  const hold = (/** @type {string[]} */ shown) => [
    ...new Set([...withoutNew(shown, all), ...place === aimedIndex ? wanted : []]),
  ];
  return useSteady(wanted, hold, place <= aimedIndex, choices.value);
}

/** A folded section still shows the open conversation, and those with unread messages. @param {{ section: Stored & { keys: string[] }, place: number }} props */
export function Section({ section, place }) {
  const { id, folded, keys: all } = section;
  const open = openChannel();
  const title = sectionTitle(section);
  const showsAll = !folded && !showsOnlyUnread.value;
  const keys = useKeys(all.filter((key) => showsAll || key === open || isBold(key) || countIn(key)), all, place);
  if (id === "favourites" && !all.length) return null;
  const fold = () => attempt(import("../../store/arrange.js").then(({ setFolded }) => setFolded(id, !folded)));
  const canArrange = Boolean(stored.value);
  /** @type {(label: string, sign: "plus" | "more", button: object) => import("../../lib/dom.js").Child} */
  const tool = (label, sign, button) =>
    h("button", { class: `tool ${sign}`, "aria-label": label, ...button }, icon(sign));
  return h(
    "div",
    {
      class: "section",
      role: "group",
      "aria-label": title,
      "data-section": id,
      "data-place": place,
    },
    h(
      "div",
      { class: "heading", draggable: canArrange },
      h(
        "button",
        { type: "button", class: "fold", "aria-expanded": !folded, onClick: fold },
        h("bdi", { class: "cut" }, title),
        icon("down", "s"),
      ),
      canArrange &&
        tool(
          t("Change {section}", { section: title }),
          "more",
          menuButton(async (anchor) => (await arranging()).openSectionMenu(anchor, id)),
        ),
      id === "channels" && !isGuest() &&
        tool(t("Add a channel"), "plus", menuButton(async (anchor) => (await menus()).openChannelsMenu(anchor))),
      id === "direct" && tool(t("Write to somebody"), "plus", { type: "button", onClick: newMessage }),
    ),
    keys.map((key) => h(Row, { key, name: key, isOpen: key === open })),
  );
}
