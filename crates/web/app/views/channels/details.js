// The dialog with the details of a conversation. The first load also gets `openAddPeople` from here.

import { h } from "../../lib/dom.js";
import { useEffect, useId, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { channel, iconOf, isDirect, isPrivate, labelOf, titleOf } from "../../store/channels.js";
import { isJoined } from "../../store/joined.js";
import { isShared } from "../../store/session.js";
import { DialogHead, leaveOrAsk, openDialog } from "../ui/dialog.js";
import { About } from "./about.js";
import * as members from "./members.js";

/** @typedef {"about" | "members"} Tab */

export const openAddPeople = members.openAddPeople;

/** @param {{ name: string, first: Tab, close: () => void }} props */
function Details({ name: key, first, close }) {
  const id = useId();
  // A cluster without accounts has no members, and nothing of a direct conversation can change.
  const hasTabs = isShared() && !isDirect(key);
  const [tab, setTab] = useState(hasTabs ? first : isDirect(key) ? "members" : "about");
  const isShutOut = isPrivate(key) && !isJoined(key);
  useEffect(() => void (isShutOut && close()), [isShutOut]);
  const changeTab = () => {
    const other = tab === "about" ? "members" : "about";
    const button = document.getElementById(`${id}-${other}`);
    leaveOrAsk(button, () => {
      setTab(other);
      button?.focus();
    });
  };
  const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
    if (event.key === "ArrowLeft" || event.key === "ArrowRight") changeTab();
  };
  const tabButton = (/** @type {Tab} */ own, /** @type {string} */ label, /** @type {number | undefined} */ count) =>
    h(
      "button",
      {
        id: `${id}-${own}`,
        type: "button",
        role: "tab",
        "aria-selected": own === tab,
        tabindex: own === tab ? 0 : -1,
        onClick: own === tab ? undefined : changeTab,
      },
      label,
      count !== undefined && h("span", { class: "meta" }, count),
    );
  return [
    h(DialogHead, { close }, icon(iconOf(key)), h("bdi", null, titleOf(key))),
    hasTabs && h(
      "div",
      { class: "tabs", role: "tablist", onKeyDown },
      tabButton("about", t("About|a channel"), undefined),
      tabButton("members", t("Members"), channel(key).member_count),
    ),
    h(
      "div",
      { class: "dialog-body", ...hasTabs && { role: "tabpanel", "aria-labelledby": `${id}-${tab}` } },
      tab === "about" ? h(About, { name: key, close }) : h(members.Members, { name: key }),
    ),
  ];
}

/** @param {string} key @param {Tab} [tab] */
export const openDetails = (key, tab = "about") =>
  openDialog(
    {
      title: t("Details of {conversation}", { conversation: labelOf(key) }),
      testid: "details",
      class: "channel-details",
      bare: true,
    },
    (close) => h(Details, { name: key, first: tab, close }),
  );
