// The bar above a conversation: its title, its topic, its members and its menu.

import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, showNumber, t } from "../../lib/language.js";
import { loadSheet } from "../../lib/lazy.js";
import { channel, iconOf, isDirect, isGenerated, partnersOf, titleOf } from "../../store/channels.js";
import { absenceOf, person, recheckPerson } from "../../store/people.js";
import { isShared } from "../../store/session.js";
import { isActive } from "../../store/signals.js";
import { unread } from "../../store/unread.js";
import { onCallViews } from "../alerts/entrance.js";
import { CallButton } from "../call/entrance.js";
import { statuses } from "../people/author.js";
import { Face } from "../people/presence.js";
import { Line } from "../text/text.js";
import { Avatar, guestMark } from "../ui/avatar.js";
import { BackButton } from "../ui/back.js";
import { attempt } from "../ui/toast.js";
import { findMembers, membersOf } from "./faces.js";
import { StarsLink } from "./stars.js";
import { showDetails } from "./ways.js";
/** @import { Reader } from "./reader.js" */

/** @param {{ channel: string }} props */
function Members({ channel: key }) {
  const { member_count: known, members } = channel(key);
  const count = isShared() ? known ?? members?.length : 0;
  useEffect(() => void (count !== 0 && findMembers(key, count)), [key, count]);
  const props = { type: "button", class: "tool worded wide-only", title: t("Members"), "data-testid": "members" };
  if (!count) return null;
  return h(
    "button",
    {
      ...props,
      "aria-label": plural(count, "{count} member", "{count} members"),
      onClick: () => showDetails(key, "members"),
    },
    h("span", { class: "faces" }, membersOf(key).map((handle) => h(Avatar, { key: handle, handle, size: "xs" }))),
    showNumber(count),
  );
}

/** @param {{ channel: string }} props */
function Names({ channel: key }) {
  const { topic, archived, retention_days: days, current_name: name } = channel(key);
  const partners = isDirect(key) ? partnersOf(key) : [];
  const sign = partners.length === 1 ? h(Face, { handle: partners[0], size: "xs" }) : icon(iconOf(key));
  // People type the name of a public channel, so it is shown if the title differs.
  const address = !isGenerated(key) && titleOf(key) !== (name ?? key) && `#${name ?? key}`;
  const partner = partners.length === 1 && person(partners[0]);
  // No event tells that a person has joined, or was removed. An active one was not removed.
  const mayBeAbsent = partner && Boolean(absenceOf(partner) || !isActive(partner.handle));
  useEffect(() => void (mayBeAbsent && recheckPerson(partners[0])), [
    partners[0],
    mayBeAbsent,
    unread.get(key)?.newest,
  ]);
  const status = partner && (absenceOf(partner) || partner.status && statuses()?.statusText(partner.status));
  const retention = days && plural(days, "Messages are kept for {count} day", "Messages are kept for {count} days");
  const notes = [address, retention].filter(Boolean).join(" · ");
  return h(
    "div",
    { class: "names" },
    h(
      "h1",
      // The keyboard reaches the details through the menu.
      { class: "cut", onClick: () => attempt(showDetails(key)) },
      sign,
      h("bdi", null, titleOf(key)),
      archived && h("span", { class: "tag" }, t("Archived")),
      partner && guestMark(partner.handle),
    ),
    onCallViews()?.headerLine(key),
    topic && h("p", { class: "topic cut", title: topic, "data-testid": "topic" }, h(Line, { text: topic })),
    (status || notes) &&
      h("p", { class: topic ? "topic cut wide-only" : "topic cut" }, status, status && notes && " · ", notes),
  );
}

/** @param {{ reader: Reader }} props */
export function Header({ reader }) {
  const key = reader.place.channel;
  const openMenu = async (/** @type {Event} */ { currentTarget }) => {
    const [code] = await Promise.all([import("./header-menu.js"), loadSheet("views/conversation/menus.css")]);
    code.openConversationMenu(/** @type {HTMLElement} */ (currentTarget), reader);
  };
  const menu = isDirect(key) ? t("Conversation actions") : t("Channel actions");
  return h(
    "header",
    { class: "bar" },
    h(BackButton, null),
    h(Names, { channel: key }),
    onCallViews()?.headerButton(key),
    h(StarsLink, { reader }),
    h("a", { class: "tool phone-only", href: "/search", "aria-label": t("Search") }, icon("search")),
    !isDirect(key) && h(Members, { channel: key }),
    h("span", { class: "divider wide-only" }),
    h(CallButton, { channel: key }),
    h("button", {
      type: "button",
      class: "tool",
      title: menu,
      "aria-label": menu,
      "aria-haspopup": "menu",
      onClick: openMenu,
    }, icon("more")),
  );
}
