// The start of a conversation: what the place is, and the next steps.

import { h, memo } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { listed, plural, rich, t } from "../../lib/language.js";
import { isSameDay, showDate } from "../../lib/time.js";
import { channel, iconOf, isDirect, isPrivate, labelOf, partnersOf, titleOf } from "../../store/channels.js";
import { isJoined } from "../../store/joined.js";
import { nameOf } from "../../store/people.js";
import { isAdmin, isShared, me, session } from "../../store/session.js";
import { mayAddPeople, maySetTopic } from "../channels/rights.js";
import { Line } from "../text/text.js";
import { Avatar } from "../ui/avatar.js";
import { addPeople, showDetails } from "./ways.js";

/** @param {string} key */
function ofDirect(key) {
  const partners = partnersOf(key);
  const isAlone = partners[0] === me();
  const names = listed(partners.map(nameOf));
  const text = isAlone
    ? t("Keep notes, links and drafts here. Only you can read them.")
    : names
    ? t("This is the start of your conversation with {names}.", { names })
    : t("This is the start of your conversation with them.");
  return [
    h("span", { class: "faces" }, partners.slice(0, 4).map((handle) => h(Avatar, { key: handle, handle, size: "l" }))),
    h("h2", null, h("bdi", null, isAlone ? t("Notes to yourself") : titleOf(key))),
    h("p", { class: "muted" }, text),
  ];
}

/** @param {string} creator @param {string} at */
function creationOf(creator, at) {
  const isToday = isSameDay(at, Date.now());
  const date = showDate(at);
  if (creator === me()) {
    return isToday ? t("You created this channel today.") : t("You created this channel on {date}.", { date });
  }
  const name = nameOf(creator);
  return isToday
    ? t("{name} created this channel today.", { name })
    : t("{name} created this channel on {date}.", { name, date });
}

/** @param {string} key @param {string} [firstAt] */
function storyOf(key, firstAt) {
  const { created_by: creator, created_at: at, retention_days: days } = channel(key);
  const team = session.value?.team;
  const isImported = at && firstAt && Date.parse(firstAt) < Date.parse(at) && !isSameDay(firstAt, at);
  return [
    creator && at && !isImported && creationOf(creator, at),
    isPrivate(key)
      ? t("Only its members can see it.|channel")
      : team
      ? t("Everybody at {team} can find and join it.|channel", { team })
      : t("Everybody can find and join it.|channel"),
    days && plural(days, "Messages are kept for {count} day.", "Messages are kept for {count} days."),
  ].filter(Boolean).join(" ");
}

/** @param {string} key @param {string} [firstAt] */
function ofChannel(key, firstAt) {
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
      t("Add people"),
    ),
    !topic && maySetTopic(key) &&
    h("button", { type: "button", class: "button", onClick: () => showDetails(key) }, icon("edit"), t("Set a topic")),
    isShared() && isAdmin() && h("a", { class: "button", href: "/admin/apps" }, icon("pulse"), t("Connect an app")),
  ];
  return [
    h("span", { class: "tile" }, icon(iconOf(key))),
    h("h2", null, rich("This is the start of {channel}", { channel: h("bdi", null, labelOf(key)) })),
    purpose && h("p", null, h(Line, { text: purpose })),
    h("p", { class: "muted" }, storyOf(key, firstAt)),
    steps.some(Boolean) && h("div", { class: "row" }, steps),
  ];
}

/** `firstAt` is the time of the first message. */
export const Beginning = memo((/** @type {{ channel: string, firstAt?: string }} */ { channel: key, firstAt }) =>
  h("div", { class: "beginning", "data-testid": "beginning" }, isDirect(key) ? ofDirect(key) : ofChannel(key, firstAt))
);
