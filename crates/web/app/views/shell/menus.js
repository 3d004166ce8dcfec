// The menus of the user, of the team, and of "+" beside the channels.

import { sentence } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { language, t } from "../../lib/language.js";
import { hasInbox } from "../../store/inbox.js";
import { nameOf, person } from "../../store/people.js";
import { isPaused } from "../../store/quiet.js";
import { isAdmin, isGuest, isShared, me, session, teamName } from "../../store/session.js";
import { stored } from "../../store/sidebar.js";
import { askToSignOut } from "../account/sign-out.js";
import { newSection } from "../channels/arranging.js";
import { Avatar } from "../ui/avatar.js";
import { openMenu } from "../ui/menu.js";
import { filterLabel, newChannel, setStatus, showKeys, toggleFilter } from "./actions.js";
import { clusterState } from "./health.js";
/** @import { Item } from "../ui/menu.js" */

const pause = () => import("../account/pause.js");

/** The item's label names the subject already. A translation cannot be cut, so it stays whole. @param {string} words */
const briefly = (words) => language === "en" ? sentence(words.replace(/^(Cluster|Server) /, "")) : words;

/** The cluster is a page of Admin. A cluster without accounts has no admins, so everybody gets its screen. @returns {Item} */
function managementItem() {
  const state = clusterState();
  if (!state) return null;

  const hint = [h("span", { class: "meta" }, briefly(state.words)), state.dot];
  if (!isAdmin()) return { label: t("Cluster"), icon: "node", href: "/cluster", hint };
  return /warn|bad/.test(state.level)
    ? { label: t("Admin"), icon: "shield", href: "/admin/cluster", hint }
    : { label: t("Admin"), icon: "shield", href: "/admin" };
}

/** @param {Element} anchor */
export function openOwnMenu(anchor) {
  const head = () => [
    h(
      "div",
      { class: "me" },
      h(Avatar, { handle: me() }),
      h(
        "span",
        { class: "grow" },
        h("b", { class: "cut" }, nameOf(me())),
        h("span", { class: "meta" }, `@${me()}`, isAdmin() && ` · ${t("Admin|role")}`),
      ),
    ),
    h("hr"),
  ];
  openMenu(anchor, {
    label: t("Your menu"),
    head,
    items: [
      isShared() && { label: person(me()).status ?? t("Set a status"), icon: "smile", run: () => setStatus() },
      isShared() &&
      (isPaused(session.value)
        ? { label: t("Resume notifications"), icon: "bell", run: async () => (await pause()).resume() }
        : { label: t("Pause notifications"), icon: "mute", run: async () => (await pause()).openPauseMenu(anchor) }),
      "-",
      { label: t("Settings"), icon: "settings", href: "/settings" },
      { label: t("Keyboard shortcuts"), icon: "keyboard", run: showKeys },
      "-",
      managementItem(),
      "-",
      { label: t("Sign out"), icon: "leave", run: askToSignOut },
    ],
  });
}

/** @param {Element} anchor */
export const openTeamMenu = (anchor) =>
  openMenu(anchor, {
    label: teamName(),
    items: [
      // With an inbox, the sidebar has this screen.
      !hasInbox() && { label: t("All unread"), icon: "unread", href: "/unread" },
      { label: filterLabel(), icon: "eye", run: toggleFilter },
      { label: t("Pinned"), icon: "pin", href: "/stars" },
      "-",
      { label: t("People"), icon: "people", href: "/people" },
      !isGuest() && { label: t("Browse channels"), icon: "globe", href: "/channels" },
      isShared() && !isGuest() && { label: t("Custom emoji"), icon: "smile", href: "/emoji" },
      "-",
      isAdmin() && { label: t("Invite people"), icon: "plus", href: "/admin/people" },
      isAdmin() && { label: t("Admin"), icon: "shield", href: "/admin" },
    ],
  });

/** @param {Element} anchor */
export const openChannelsMenu = (anchor) =>
  openMenu(anchor, {
    label: t("Add a channel"),
    items: [
      { label: t("Create a channel"), icon: "plus", run: newChannel },
      { label: t("Browse channels"), icon: "globe", href: "/channels" },
      { label: t("People"), icon: "people", href: "/people" },
      "-",
      stored.value && { label: t("New section"), icon: "folder", run: () => newSection() },
    ],
  });
