// The sidebar: the team, the way to the switcher, the user's conversations, and the user's menu.

import { h, memo } from "../../lib/dom.js";
import { useRef } from "../../lib/hooks.js";
import { icon, logo } from "../../lib/icons.js";
import { countIn, newItems, summary } from "../../store/inbox.js";
import { sections } from "../../store/joined.js";
import { nameOf, person } from "../../store/people.js";
import { folded } from "../../store/preferences.js";
import { isPaused } from "../../store/quiet.js";
import { openChannel } from "../../store/router.js";
import { isGuest, isShared, me, session, teamName } from "../../store/session.js";
import { Avatar } from "../ui/avatar.js";
import { isBold, isSidebarOpen } from "./back.js";
import { HiddenUnread } from "./hidden.js";
import { COMMAND } from "./input.js";
import { clusterState, newMessage, openChannelsMenu, openOwnMenu, openTeamMenu } from "./menus.js";
import { Row, ScreenRow } from "./rows.js";
import { openSwitcher } from "./switcher.js";
/** @import { Child } from "../../lib/dom.js" */

/** @param {(anchor: Element) => unknown} open */
const menuButton = (open) => ({
  type: "button",
  "aria-haspopup": "menu",
  onClick: (/** @type {Event} */ event) => open(/** @type {Element} */ (event.currentTarget)),
});

/** A folded section still shows the open conversation, and those with news. @param {{ name: "channels" | "direct", title: string, children?: Child }} props */
function Section({ name, title, children }) {
  const isFolded = folded.value.includes(name);
  const open = openChannel();
  const keys = sections.value[name].filter((key) => !isFolded || key === open || isBold(key) || countIn(key));
  const fold = () => folded.value = isFolded ? folded.value.filter((other) => other !== name) : [...folded.value, name];
  return h(
    "div",
    { class: "section", role: "group", "aria-label": title },
    h("button", { type: "button", class: "fold", "aria-expanded": !isFolded, onClick: fold }, title, icon("down", "s")),
    children,
    keys.map((key) => h(Row, { key, name: key, isOpen: key === open })),
  );
}

const InboxRows = () =>
  summary.value && [
    h(ScreenRow, { screen: "inbox", sign: "inbox", label: "Inbox", count: newItems.value.length }),
    h(ScreenRow, {
      screen: "threads",
      sign: "thread",
      label: "Threads",
      isUnread: newItems.value.some((one) => one.thread),
    }),
  ];

function Me() {
  const name = nameOf(me());
  const state = clusterState();
  const handle = h("bdi", { "data-testid": "me", class: name === me() ? null : "unseen" }, me());
  return h(
    "button",
    { class: "me", ...menuButton(openOwnMenu) },
    h(Avatar, { handle: me() }),
    h(
      "span",
      { class: "grow" },
      h("b", { class: "cut" }, name !== me() && [h("bdi", null, name), " "], handle),
      h("span", { class: "meta cut" }, state ? [state.dot, state.words] : person(me()).status ?? "Set a status"),
    ),
    isPaused(session.value)
      ? [icon("mute"), h("span", { class: "unseen" }, "Notifications are paused")]
      : icon("settings"),
  );
}

const Team = () =>
  h(
    "div",
    { class: "team" },
    h(
      "button",
      { class: "switch", ...menuButton(openTeamMenu) },
      logo(),
      h("span", { class: "cut" }, teamName()),
      icon("down", "s"),
    ),
    isShared() &&
      h(
        "button",
        { type: "button", class: "tool end", "aria-label": "New message", onClick: newMessage },
        icon("edit"),
      ),
    h(
      "button",
      {
        class: `tool account phone-only${isShared() ? "" : " end"}`,
        "aria-label": `Your menu. ${clusterState()?.words ?? ""}`.trim(),
        ...menuButton(openOwnMenu),
      },
      h(Avatar, { handle: me() }),
      clusterState()?.dot,
    ),
  );

export const Sidebar = memo(() => {
  const list = useRef(/** @type {HTMLElement | null} */ (null));
  const add = (/** @type {string} */ label, /** @type {object} */ button) =>
    h("button", { type: "button", class: "tool", "aria-label": label, ...button }, icon("plus"));
  // On a phone, the open sidebar is the whole screen.
  const isScreen = isSidebarOpen.value;
  return h(
    "div",
    {
      class: "sidebar",
      role: isScreen ? "main" : "navigation",
      "data-testid": "sidebar",
      "aria-label": "Conversations",
      tabindex: -1,
    },
    isScreen && h("h1", { class: "unseen" }, "Home"),
    h(Team),
    h(
      "button",
      { type: "button", class: "find", onClick: openSwitcher },
      icon("search"),
      h("span", { class: "grow" }, "Search or go to"),
      h("kbd", { class: "wide-only" }, `${COMMAND} K`),
    ),
    h(
      "div",
      { class: "places" },
      h(HiddenUnread, { list, isBelow: false }),
      h(
        "div",
        { class: "scroll", ref: list },
        h(
          "div",
          { class: "wide-only" },
          h(InboxRows),
          h(ScreenRow, { screen: "stars", sign: "star", label: "Starred" }),
          h(ScreenRow, { screen: "people", sign: "people", label: "People" }),
          !isGuest() && h(ScreenRow, { screen: "channels", sign: "globe", label: "Browse channels" }),
        ),
        h(
          Section,
          { name: "channels", title: "Channels" },
          !isGuest() && add("Add a channel", menuButton(openChannelsMenu)),
        ),
        isShared() &&
          h(Section, { name: "direct", title: "Direct messages" }, add("Write to somebody", { onClick: newMessage })),
      ),
      h(HiddenUnread, { list, isBelow: true }),
    ),
    h(Me),
  );
});
