// The rows of the sidebar. Each is a component, so an update of one conversation touches no other element.

import { isTouch } from "../../lib/device.js";
import { h, memo } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { enumerated, plural, showCapped, t } from "../../lib/language.js";
import { effect, Table, untracked } from "../../lib/signal.js";
import { calls } from "../../store/calls.js";
import { isDirect, isPrivate, partnersOf, titleOf } from "../../store/channels.js";
import { draftedChannels } from "../../store/drafts.js";
import { countIn, levelOf } from "../../store/inbox.js";
import { isGuestAccount, nameOf } from "../../store/people.js";
import { channelPath, route } from "../../store/router.js";
import { isGuest } from "../../store/session.js";
import { signOf } from "../channels/sign.js";
import { focusComposer } from "../composer/composer.js";
import { StatusMark } from "../people/status.js";
import { isBold, newText } from "../ui/back.js";
import { attempt } from "../ui/toast.js";

/** A row has no room for the full names of a group. @param {string} key */
function shortTitleOf(key) {
  const names = isDirect(key) ? partnersOf(key).map((handle) => nameOf(handle).split(/\s/)[0]) : [];
  return names.length > 1 ? enumerated(names) : titleOf(key);
}

/** A button whose menu loads on demand. @param {(anchor: Element) => Promise<unknown>} open */
export const menuButton = (open) => ({
  type: "button",
  "aria-haspopup": "menu",
  onClick: (/** @type {Event} */ event) => attempt(open(/** @type {Element} */ (event.currentTarget))),
});

export const menus = () => import("./menus.js");
export const arranging = () => import("../channels/arranging.js");

/** The conversations with a draft. A key in the composer draws no row again. @type {Table<boolean>} */
const drafted = new Table();
effect(() => {
  const keys = draftedChannels();
  for (const key of [...untracked(() => drafted.keys()), ...keys]) drafted.set(key, keys.includes(key));
});

/** @param {number} count */
const badge = (count) => count > 0 && h("span", { class: "count" }, showCapped(count));

/** Only a new composer takes the focus by itself. This one may be hidden until the link is followed. @param {string} key */
function returnToComposer(key) {
  if (!isTouch()) setTimeout(() => focusComposer({ channel: key }));
}

export const Row = memo((/** @type {{ name: string, isOpen: boolean }} */ { name: key, isOpen }) => {
  const title = titleOf(key);
  const isUnread = isBold(key);
  const mentions = countIn(key);
  const isMuted = levelOf(key) === "mute";
  const isDrafted = !isOpen && drafted.get(key);
  const partners = isDirect(key) ? partnersOf(key) : [];
  const hasGuest = partners.some(isGuestAccount);
  const inCall = calls.get(key)?.call.people.length ?? 0;
  const notes = [
    inCall && plural(inCall, "{count} in a call", "{count} in a call"),
    hasGuest && t("guest"),
    isPrivate(key) && !isDirect(key) && t("private|conversation"),
    isUnread && t("unread|conversation"),
    mentions && newText(mentions),
    isMuted && t("muted|conversation"),
    isDrafted && t("draft|noun"),
  ];
  const link = h(
    "a",
    {
      class: isUnread ? "nav unread" : isMuted ? "nav quiet" : "nav",
      href: channelPath(key),
      title: isDirect(key) ? title : null,
      "aria-label": [title, ...notes].filter(Boolean).join(", "),
      "aria-current": isOpen ? "page" : null,
      "data-unread": isUnread,
      "data-mentions": mentions,
      onClick: () => isOpen && returnToComposer(key),
    },
    signOf(key),
    h(
      "span",
      { class: "cut" },
      h("bdi", null, shortTitleOf(key)),
      partners.length === 1 && h(StatusMark, { handle: partners[0] }),
    ),
    hasGuest && h("span", { class: "meta guest" }, t("Guest")),
    isDrafted && icon("edit", "s"),
    isMuted && icon("mute", "s"),
    inCall > 0 && h("span", { class: "in-call" }, icon("call", "s"), inCall),
    badge(mentions),
  );
  // Tab passes the rows quickly. The keyboard reaches the menu of the open one, and of any with the menu key.
  const button = {
    class: "tool",
    "aria-label": t("Actions for {name}", { name: title }),
    tabindex: isOpen ? null : -1,
    ...menuButton(async (anchor) => (await arranging()).openRowMenu(anchor, key)),
  };
  return h("div", { class: "nav-row", "data-row": key }, link, h("button", button, icon("more")));
});

/** @param {{ screen: string, sign: import("../../lib/icons.js").IconName, label: string, count?: number, isUnread?: boolean, total?: number, children?: import("../../lib/dom.js").Child }} props */
export const ScreenRow = ({ screen, sign, label, count = 0, isUnread = count > 0, total = 0, children }) =>
  h(
    "a",
    {
      class: isUnread ? "nav unread" : "nav",
      href: `/${screen}`,
      "aria-label": isUnread ? `${label}, ${count ? newText(count) : t("unread|messages")}` : null,
      "aria-current": route.value.screen === screen ? "page" : null,
    },
    icon(sign),
    h("span", { class: "cut" }, label),
    badge(count),
    children,
    total > 0 && h("span", { class: "meta total" }, showCapped(total)),
  );

/** The main screens of a cluster without an inbox. @returns {Parameters<typeof ScreenRow>[0][]} */
export const otherScreens = () => [
  { screen: "stars", sign: "pin", label: t("Pinned") },
  { screen: "people", sign: "people", label: t("People") },
  ...isGuest() ? [] : [/** @type {const} */ ({ screen: "channels", sign: "globe", label: t("Browse channels") })],
];
