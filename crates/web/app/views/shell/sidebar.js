// The sidebar: the team, the way to the switcher, the user's conversations, and the user's menu.

import { COMMAND } from "../../lib/device.js";
import { h, memo } from "../../lib/dom.js";
import { useEffect, useRef } from "../../lib/hooks.js";
import { icon, logo } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { computed } from "../../lib/signal.js";
import { hasInbox, levelOf, newItems } from "../../store/inbox.js";
import { later } from "../../store/later.js";
import { nameOf, person } from "../../store/people.js";
import { showsOnlyUnread } from "../../store/preferences.js";
import { isPaused } from "../../store/quiet.js";
import { hasOnCall, isShared, me, session, teamName } from "../../store/session.js";
import { isUnreadReply, lastReplies } from "../../store/thread-reads.js";
import { sections, sidebarKeys } from "../../store/sidebar.js";
import { InstallOffer } from "../account/install.js";
import { onCallViews } from "../alerts/entrance.js";
import { CallPart } from "../call/entrance.js";
import { onLongPress } from "../conversation/press.js";
import { newMessage } from "../people/entrance.js";
import { statusText } from "../people/status.js";
import { Avatar } from "../ui/avatar.js";
import { allNew, isBold, isSidebarOpen } from "../ui/back.js";
import { attempt } from "../ui/toast.js";
import { clusterState } from "./health.js";
import { HiddenUnread } from "./hidden.js";
import { arranging, menuButton, menus, otherScreens, ScreenRow } from "./rows.js";
import { Section } from "./section.js";
import { openSwitcher } from "./switcher.js";

const ownMenu = menuButton(async (anchor) => (await menus()).openOwnMenu(anchor));
const teamMenu = menuButton(async (anchor) => (await menus()).openTeamMenu(anchor));

/** A long press and the right button open the menu of a row or a section. @param {HTMLElement} list */
function listenToPointer(list) {
  const open = (/** @type {Element} */ target) => {
    const anchor = target.closest(".nav-row, .heading");
    const [key, id] = ["data-row", "data-section"].map((name) => target.closest(`[${name}]`)?.getAttribute(name));
    if (!anchor || !id) return;
    return attempt(arranging().then((all) => key ? all.openRowMenu(anchor, key) : all.openSectionMenu(anchor, id)));
  };
  onLongPress(list, open);
  list.addEventListener("contextmenu", (event) => {
    if (!event.defaultPrevented && open(/** @type {Element} */ (event.target))) event.preventDefault();
  });
  const loadDrags = () => import("./drag.js").then(({ listenToDrags }) => listenToDrags(list), console.error);
  list.addEventListener("mouseenter", loadDrags, { once: true });
}

const Sections = () =>
  sections.value.map((section, place) =>
    (isShared() || section.id !== "direct") && h(Section, { key: section.id, section, place })
  );

const UnreadRow = () =>
  h(ScreenRow, { screen: "unread", sign: "unread", label: t("All unread"), isUnread: hasAnyUnread.value });

const hasAnyUnread = computed(() => {
  const keys = sidebarKeys();
  const isShown = (/** @type {string} */ key) => keys.includes(key) && levelOf(key) !== "mute";
  return keys.some(isBold) ||
    [...lastReplies.value].some(([id, one]) => isUnreadReply(id, one) && isShown(one.channel));
});

/** Without it, the hidden conversations would seem lost. */
const FilterNote = () =>
  showsOnlyUnread.value && h(
    "p",
    { class: "filter-note meta" },
    h("span", { class: "cut" }, t("Only unread|conversations")),
    h("button", { type: "button", class: "link", onClick: () => showsOnlyUnread.value = false }, t("Show all")),
  );

/** A cluster without an inbox has none of these lists, so other screens take their room. */
const FixedRows = () =>
  hasInbox()
    ? [
      h(ScreenRow, { screen: "inbox", sign: "inbox", label: t("Inbox"), count: allNew.value }),
      hasOnCall() && h(ScreenRow, { screen: "alerts", sign: "siren", label: t("Alerts") }, onCallViews()?.count()),
      h(UnreadRow),
      h(ScreenRow, {
        screen: "threads",
        sign: "thread",
        label: t("Threads"),
        isUnread: newItems.value.some((one) => one.thread),
      }),
      h(ScreenRow, { screen: "later", sign: "later", label: t("Later"), total: later.value?.saved.length }),
    ]
    : otherScreens().map((props) => h(ScreenRow, props));

const needsAttention = () => /warn|bad/.test(clusterState()?.level ?? "");

function Me() {
  const name = nameOf(me());
  const state = clusterState();
  const duty = onCallViews()?.duty();
  const handle = h("bdi", { "data-testid": "me", class: name === me() ? null : "unseen" }, me());
  return h(
    "button",
    { class: "me", ...ownMenu },
    h(Avatar, { handle: me() }),
    h(
      "span",
      { class: "grow" },
      h("b", { class: "cut" }, name !== me() && [h("bdi", null, name), " "], handle),
      duty && h("span", { class: "meta cut" }, duty),
      (!duty || needsAttention()) && h(
        "span",
        { class: state ? "meta" : "meta cut" },
        state ? [state.dot, state.words] : statusText(person(me()).status ?? t("Set a status")),
      ),
    ),
    isPaused(session.value)
      ? [icon("mute"), h("span", { class: "unseen" }, t("Notifications are paused"))]
      : icon("settings"),
  );
}

const Team = () =>
  h(
    "div",
    { class: "team" },
    h(
      "button",
      { class: "switch", ...teamMenu },
      logo(),
      h("span", { class: "cut" }, teamName()),
      icon("down", "s"),
    ),
    isShared() &&
      h(
        "button",
        { type: "button", class: "tool end", "aria-label": t("New message"), onClick: newMessage },
        icon("edit"),
      ),
    h(
      "button",
      {
        class: `tool account phone-only${isShared() ? "" : " end"}`,
        "aria-label": [t("Your menu."), clusterState()?.words].filter(Boolean).join(" "),
        ...ownMenu,
      },
      h(Avatar, { handle: me() }),
      // A dot on a picture would be read as presence.
      needsAttention() && icon("warning", "s"),
    ),
  );

export const Sidebar = memo(() => {
  const list = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => listenToPointer(/** @type {HTMLElement} */ (list.current)), []);
  // On a phone, the open sidebar is the whole screen.
  const isScreen = isSidebarOpen.value;
  return h(
    "div",
    {
      class: "sidebar",
      role: isScreen ? "main" : "navigation",
      "data-testid": "sidebar",
      "aria-label": t("Conversations"),
      tabindex: -1,
    },
    isScreen && h("h1", { class: "unseen" }, t("Home|screen")),
    h(Team),
    h(
      "button",
      { type: "button", class: "find", onClick: openSwitcher },
      icon("search"),
      h("span", { class: "grow" }, t("Search or go to")),
      h("kbd", { class: "wide-only" }, `${COMMAND} K`),
    ),
    h(
      "div",
      { class: "places" },
      h(HiddenUnread, { list, isBelow: false }),
      h(
        "div",
        { class: "scroll", ref: list },
        h("div", { class: "wide-only" }, h(FixedRows)),
        // A phone has the other screens in its dock.
        h("div", { class: "phone-only" }, h(UnreadRow)),
        h(FilterNote),
        h(Sections),
      ),
      h(HiddenUnread, { list, isBelow: true }),
    ),
    h(InstallOffer),
    // deno-lint-ignore texts/untranslated
    h(CallPart, { part: "Dock" }),
    onCallViews()?.dock(),
    h(Me),
  );
});
