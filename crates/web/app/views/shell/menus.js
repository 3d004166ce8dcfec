// The menus of the user, of the team, and of "+" beside the channels.

import { sentence } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { nameOf, person } from "../../store/people.js";
import { isPaused } from "../../store/quiet.js";
import { isAdmin, isGuest, isShared, me, session, teamName } from "../../store/session.js";
import { stored } from "../../store/sidebar.js";
import { askToSignOut } from "../account/sign-out.js";
import { Avatar } from "../ui/avatar.js";
import { openMenu } from "../ui/menu.js";
import { newSection } from "./arranging.js";
import { clusterState } from "./health.js";
import { showKeys } from "./input.js";

const setStatus = async () => (await import("../account/status.js")).openStatus();
const pause = () => import("../account/pause.js");
const newChannel = async () => (await import("../channels/create.js")).openCreateChannel();

/** @param {Element} anchor */
export function openOwnMenu(anchor) {
  const state = clusterState();
  const head = () => [
    h(
      "div",
      { class: "me" },
      h(Avatar, { handle: me() }),
      h(
        "span",
        { class: "grow" },
        h("b", { class: "cut" }, nameOf(me())),
        h("span", { class: "meta" }, `@${me()}`, isAdmin() && " · Admin"),
      ),
    ),
    h("hr"),
  ];
  openMenu(anchor, {
    label: "Your menu",
    head,
    items: [
      isShared() && { label: person(me()).status ?? "Set a status", icon: "smile", run: setStatus },
      isShared() &&
      (isPaused(session.value)
        ? { label: "Resume notifications", icon: "bell", run: async () => (await pause()).resume() }
        : { label: "Pause notifications", icon: "mute", run: async () => (await pause()).openPauseMenu(anchor) }),
      "-",
      { label: "Notifications", icon: "bell", href: "/settings/notifications" },
      { label: "Settings", icon: "settings", href: "/settings" },
      { label: "Keyboard shortcuts", icon: "keyboard", run: showKeys },
      "-",
      isAdmin() && { label: "Admin", icon: "shield", href: "/admin" },
      !isGuest() && {
        label: "Cluster",
        icon: "node",
        href: "/cluster",
        hint: state &&
          [h("span", { class: "meta" }, sentence(state.words.replace(/^(Cluster|Server) /, ""))), state.dot],
      },
      "-",
      { label: "Sign out", icon: "leave", run: askToSignOut },
    ],
  });
}

/** @param {Element} anchor */
export const openTeamMenu = (anchor) =>
  openMenu(anchor, {
    label: teamName(),
    items: [
      { label: "All unread", icon: "unread", href: "/unread" },
      { label: "Starred", icon: "star", href: "/stars" },
      "-",
      { label: "People", icon: "people", href: "/people" },
      !isGuest() && { label: "Browse channels", icon: "globe", href: "/channels" },
      isShared() && !isGuest() && { label: "Custom emoji", icon: "smile", href: "/emoji" },
      "-",
      isAdmin() && { label: "Invite people", icon: "plus", href: "/admin/people" },
      isAdmin() && { label: "Team settings", icon: "shield", href: "/admin/team" },
    ],
  });

/** @param {Element} anchor */
export const openChannelsMenu = (anchor) =>
  openMenu(anchor, {
    label: "Add a channel",
    items: [
      { label: "Create a channel", icon: "plus", run: newChannel },
      { label: "Browse channels", icon: "globe", href: "/channels" },
      { label: "People", icon: "people", href: "/people" },
      "-",
      stored.value && { label: "New section", icon: "folder", run: () => newSection() },
    ],
  });
