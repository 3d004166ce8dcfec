// The start of a conversation: what the place is, and the next steps.

import { h, memo } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { isSameDay, showDate } from "../../lib/time.js";
import { channel, iconOf, isDirect, isPrivate, labelOf, partnersOf, titleOf } from "../../store/channels.js";
import { isJoined } from "../../store/joined.js";
import { nameOf } from "../../store/people.js";
import { isAdmin, isShared, me, session } from "../../store/session.js";
import { mayAddPeople, maySetTopic } from "../channels/rights.js";
import { Line } from "../text/text.js";
import { Avatar } from "../ui/avatar.js";
import { addPeople, showDetails } from "./ways.js";
import { counted, listed } from "./words.js";

/** @param {string} key */
function ofDirect(key) {
  const partners = partnersOf(key);
  const isAlone = partners[0] === me();
  const text = isAlone
    ? "Keep notes, links and drafts here. Only you can read them."
    : `This is the start of your conversation with ${listed(partners.map(nameOf)) || "them"}.`;
  return [
    h("span", { class: "faces" }, partners.slice(0, 4).map((handle) => h(Avatar, { key: handle, handle, size: "l" }))),
    h("h2", null, h("bdi", null, isAlone ? "Notes to yourself" : titleOf(key))),
    h("p", { class: "muted" }, text),
  ];
}

/** @param {string} key */
function storyOf(key) {
  const { created_by: creator, created_at: at, retention_days: days } = channel(key);
  const when = at && (isSameDay(at, Date.now()) ? "today" : `on ${showDate(at)}`);
  const team = session.value?.team;
  return [
    creator && when && `${creator === me() ? "You" : nameOf(creator)} created this channel ${when}.`,
    isPrivate(key) ? "Only its members can see it." : `Everybody${team ? ` at ${team}` : ""} can find and join it.`,
    days && `Messages are kept for ${counted(days, "day")}.`,
  ].filter(Boolean).join(" ");
}

/** @param {string} key */
function ofChannel(key) {
  const { purpose, topic, archived } = channel(key);
  const steps = archived || !isJoined(key) ? [] : [
    mayAddPeople(key) &&
    h(
      "button",
      {
        type: "button",
        class: "button primary",
        onClick: () => addPeople(key),
      },
      icon("people"),
      "Add people",
    ),
    !topic && maySetTopic(key) &&
    h("button", { type: "button", class: "button", onClick: () => showDetails(key) }, icon("edit"), "Set a topic"),
    isShared() && isAdmin() && h("a", { class: "button", href: "/admin/apps" }, icon("pulse"), "Connect an app"),
  ];
  return [
    h("span", { class: "tile" }, icon(iconOf(key))),
    h("h2", null, "This is the start of ", h("bdi", null, labelOf(key))),
    purpose && h("p", null, h(Line, { text: purpose })),
    h("p", { class: "muted" }, storyOf(key)),
    steps.some(Boolean) && h("div", { class: "row" }, steps),
  ];
}

export const Beginning = memo((/** @type {{ channel: string }} */ { channel: key }) =>
  h("div", { class: "beginning", "data-testid": "beginning" }, isDirect(key) ? ofDirect(key) : ofChannel(key))
);
