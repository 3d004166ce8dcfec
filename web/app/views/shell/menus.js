// The menus of the sidebar.

import { h } from "../../lib/dom.js";
import { connection, isClusterWhole } from "../../store/connection.js";
import { nameOf } from "../../store/people.js";
import { isAdmin, me, teamName } from "../../store/session.js";
import { askToSignOut } from "../account/sign-out.js";
import { Avatar } from "../ui/avatar.js";
import { openMenu } from "../ui/menu.js";
import { showKeys } from "./input.js";

export const newMessage = () => {};
const newChannel = () => {};

/** Without a connection, the page cannot know the cluster's state. */
export function clusterState() {
  const isWhole = connection.value.isTroubled ? null : isClusterWhole.value;
  const [words, kind] = isWhole === null ? ["", "off"] : isWhole ? ["Healthy", ""] : ["Degraded", "warn"];
  return { words, dot: h("span", { class: `dot ${kind}` }) };
}

/** @param {Element} anchor */
export function openOwnMenu(anchor) {
  const { words, dot } = clusterState();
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
      { label: "Settings", icon: "settings", href: "/settings" },
      { label: "Keyboard shortcuts", icon: "keyboard", run: showKeys },
      "-",
      isAdmin() && { label: "Admin", icon: "shield", href: "/admin" },
      { label: "Cluster", icon: "node", href: "/cluster", hint: [h("span", { class: "meta" }, words), dot] },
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
      { label: "People", icon: "people", href: "/people" },
      { label: "Browse channels", icon: "globe", href: "/channels" },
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
    ],
  });
