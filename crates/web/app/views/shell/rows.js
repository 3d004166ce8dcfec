// The rows of the sidebar. Each is a component, so news in one conversation touches no other element.

import { h, memo } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { iconOf, isDirect, isPrivate, partnersOf, titleOf } from "../../store/channels.js";
import { hasDraft } from "../../store/drafts.js";
import { countIn, levelOf } from "../../store/inbox.js";
import { setClosed } from "../../store/joined.js";
import { isGuestAccount, nameOf } from "../../store/people.js";
import { channelPath, go, openChannel, route } from "../../store/router.js";
import { Face } from "../people/presence.js";
import { attempt } from "../ui/toast.js";
import { isBold, newText } from "./back.js";

/** The icon of a channel, the face of a person, or the size of a group. @param {string} key */
export function signOf(key) {
  const partners = isDirect(key) ? partnersOf(key) : [];
  if (partners.length > 1) return h("span", { class: "avatar xs group", "aria-hidden": true }, partners.length);
  return partners.length ? h(Face, { handle: partners[0], size: "xs" }) : icon(iconOf(key));
}

/** A row has no room for the full names of a group. @param {string} key */
function shortTitleOf(key) {
  const names = isDirect(key) ? partnersOf(key).map((handle) => nameOf(handle).split(" ")[0]) : [];
  return names.length > 1 ? names.join(", ") : titleOf(key);
}

/** @param {string} key @param {Event} event */
function close(key, event) {
  // The row goes, so the focus moves to its section.
  /** @type {Element} */ (event.currentTarget).closest(".section")?.querySelector("button")?.focus();
  attempt(setClosed(key, true));
  if (openChannel() === key) go("/");
}

/** @param {number} count */
export const badge = (count) => count > 0 && h("span", { class: "count" }, count > 99 ? "99+" : count);

export const Row = memo((/** @type {{ name: string, isOpen: boolean }} */ { name: key, isOpen }) => {
  const [title, isUnread, mentions] = [titleOf(key), isBold(key), countIn(key)];
  const isMuted = levelOf(key) === "mute";
  const isDrafted = !isOpen && hasDraft({ channel: key });
  const hasGuest = isDirect(key) && partnersOf(key).some(isGuestAccount);
  const notes = [
    hasGuest && "guest",
    isPrivate(key) && !isDirect(key) && "private",
    isUnread && "unread",
    mentions && newText(mentions),
    isMuted && "muted",
    isDrafted && "draft",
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
    },
    signOf(key),
    h("span", { class: "cut" }, h("bdi", null, shortTitleOf(key))),
    hasGuest && h("span", { class: "meta guest" }, "Guest"),
    isDrafted && icon("edit", "s"),
    isMuted && icon("mute", "s"),
    badge(mentions),
  );
  if (!isDirect(key)) return link;
  const onClick = (/** @type {Event} */ event) => close(key, event);
  const button = { type: "button", class: "tool", "aria-label": `Close the conversation with ${title}`, onClick };
  return h("div", { class: "closable" }, link, h("button", button, icon("close", "s")));
});

/** @param {{ screen: string, sign: import("../../lib/icons.js").IconName, label: string, count?: number, isUnread?: boolean }} props */
export const ScreenRow = ({ screen, sign, label, count = 0, isUnread = count > 0 }) =>
  h(
    "a",
    {
      class: isUnread ? "nav unread" : "nav",
      href: `/${screen}`,
      "aria-label": isUnread ? `${label}, ${count ? newText(count) : "unread"}` : null,
      "aria-current": route.value.screen === screen ? "page" : null,
    },
    icon(sign),
    h("span", { class: "cut" }, label),
    badge(count),
  );
