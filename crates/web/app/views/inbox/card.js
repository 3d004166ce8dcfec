// One card of the inbox: where its messages are, the messages, the actions, and a box for the answer.

import { h } from "../../lib/dom.js";
import { useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { message } from "../../store/messages.js";
import { pendingIn } from "../../store/outbox.js";
import { nameOf } from "../../store/people.js";
import { channelPath, go } from "../../store/router.js";
import { me } from "../../store/session.js";
import { timelineOf } from "../../store/timelines.js";
import { Composer } from "../composer/composer.js";
import { authorOf, MessageAvatar, MessageHead } from "../conversation/author.js";
import { PendingRow } from "../conversation/pending.js";
import { Attachments } from "../files/attachments.js";
import { content } from "../search/hits.js";
import { Line } from "../text/text.js";
import { Avatar } from "../ui/avatar.js";
import { counted } from "../ui/pages.js";
import { focus, isTyping, usesKey } from "../ui/pointer.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Group } from "./groups.js" */

/** The last action is the main one. @typedef {{ label: string, icon: IconName, key: string, run: () => unknown }} Action */

const SHOWN_MAX = 5;

/** @type {Record<string, [IconName, string]>} */
const REASONS = {
  mention: ["at", "Mention in "],
  direct: ["person", "Direct message from "],
  reply: ["thread", "Reply in "],
  everyone: ["people", "To everyone in "],
  channel: ["hash", "New in "],
  thread: ["thread", "Thread in "],
  done: ["check", "In "],
};

/** @param {string} handle @param {string} name @param {string} text */
const oneLine = (handle, name, text) =>
  h(
    "p",
    { class: "context" },
    h(Avatar, { handle, size: "xs" }),
    h("b", null, h("bdi", null, handle === me() ? "You" : name)),
    h("span", { class: "cut" }, h(Line, { text: text.slice(0, 300), inert: true })),
  );

/** @param {{ id: string }} props */
function First({ id }) {
  const first = message(id);
  return first && !first.deleted_at && oneLine(first.user, authorOf(first), first.text);
}

/** @param {{ id: string }} props */
function Shown({ id }) {
  const found = message(id);
  return found && h(
    "div",
    { class: "message", "data-id": id },
    h(MessageAvatar, { message: found }),
    h(
      "div",
      { class: "body" },
      h(MessageHead, { message: found }),
      content(found, [], true),
      !found.deleted_at && h(Attachments, { files: found.files }),
    ),
  );
}

/** An answer goes to the thread, except in a direct conversation. @param {Group} group */
const placeOf = ({ ids, channel, thread }) => ({
  channel,
  thread: thread ?? (isDirect(channel) ? undefined : ids[ids.length - 1]),
});

/** @param {{ group: Group }} props */
function Answer({ group }) {
  const [place] = useState(() => placeOf(group));
  const [stored, setStored] = useState(/** @type {string[]} */ ([]));
  const pending = pendingIn(timelineOf(place.channel, place.thread ?? null));
  return [
    stored.map((text) => oneLine(me(), nameOf(me()), text)),
    pending.map((entry) => h(PendingRow, { key: entry.id, entry, isContinued: false })),
    h(Composer, { ...place, onDone: (text) => setStored((earlier) => [...earlier, text]) }),
  ];
}

/** @param {Action} action @param {boolean} isMain */
function button({ label, icon: sign, key, run }, isMain) {
  const props = { type: "button", title: `${label} (${key.toUpperCase()})`, "aria-label": label, onClick: run };
  const words = isMain && h("span", { class: "wide-only" }, label);
  return h("button", { ...props, class: isMain ? "button s" : "tool" }, icon(sign), words);
}

/** @param {{ group: Group, actions: Action[], note?: Child, unread?: number }} props */
export function Card({ group, actions, note, unread = 0 }) {
  const { ids, channel, reason, thread } = group;
  const [isAnswering, setAnswering] = useState(false);
  const element = useRef(/** @type {HTMLElement | null} */ (null));
  const reply = () => {
    setAnswering(true);
    // The box is drawn in a microtask, too. Both come before the browser types a pressed key.
    queueMicrotask(() => element.current?.querySelector("textarea")?.focus());
  };
  /** @type {Action[]} */
  const all = [...actions.slice(0, -1), { label: "Reply", icon: "reply", key: "r", run: reply }, ...actions.slice(-1)];
  const href = reason === "thread" ? channelPath(channel, ids[0], ids[0]) : channelPath(channel, ids[0]);
  const [sign, words] = REASONS[reason] ?? ["clock", "In "];
  const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
    const card = /** @type {HTMLElement} */ (event.currentTarget);
    if (event.key === "Escape" && !event.defaultPrevented && !event.isComposing) return card.focus();
    if (focus.isClicked && isTyping(event) && !usesKey(/** @type {Element} */ (event.target), event.key)) {
      event.stopPropagation();
      return reply();
    }
    if (event.target !== card || event.ctrlKey || event.metaKey || event.altKey) return;
    const run = event.key === "Enter" ? () => go(href) : all.find(({ key }) => key === event.key)?.run;
    if (!run) return;
    event.preventDefault();
    run();
  };
  const size = ids.length > 1 && ` · ${counted(ids.length, "message")}`;
  return h(
    "article",
    {
      ref: element,
      class: "item",
      tabindex: 0,
      "aria-label": words + labelOf(channel),
      "data-testid": "item",
      "data-group": group.key,
      onKeyDown,
    },
    h(
      "a",
      { class: "where", href },
      icon(sign),
      h("span", { class: "cut" }, words, h("b", null, h("bdi", null, labelOf(channel))), size, note),
      unread > 0 && h("span", { class: "tag you" }, `${unread} new`),
    ),
    h("div", { class: "acts" }, all.map((action, place) => button(action, place === all.length - 1))),
    thread && h(First, { id: thread }),
    ids.length > SHOWN_MAX &&
      h(
        "p",
        { class: "context" },
        h("a", { class: "link", href }, `Open ${counted(ids.length - SHOWN_MAX, "earlier message")}`),
      ),
    ids.slice(-SHOWN_MAX).map((id) => h(Shown, { key: id, id })),
    isAnswering && h(Answer, { group }),
  );
}
