// The row below a message: its reactions, and the way into its thread.

import { h } from "../../lib/dom.js";
import { useEffect, useRef } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { daysAgo, showClock, showDay } from "../../lib/time.js";
import { Emoji, isEmoji } from "../../emoji/view.js";
import { listed, plural, showCapped, t } from "../../lib/language.js";
import { toggleReaction } from "../../store/actions.js";
import { hasDraftReply } from "../../store/drafts.js";
import { newItems } from "../../store/inbox.js";
import { countReplies, lastReplyAt } from "../../store/messages.js";
import { nameOf } from "../../store/people.js";
import { me } from "../../store/session.js";
import { newRepliesAfter } from "../../store/thread-reads.js";
import { Avatar } from "../ui/avatar.js";
import { openThread } from "./actions.js";
import { findRepliers, repliersOf } from "./faces.js";
/** @import { Reaction } from "../../api/types.js" */
/** @import { Message } from "../../store/messages.js" */

const NAMES_MAX = 12;

/** `you` changes its form after "by" in other languages. @param {string[]} handles @param {number} count */
export const namesOf = (handles, count, max = NAMES_MAX, you = t("you|in a list of names after the word by")) =>
  listed(handles.slice(0, max).map((one) => one === me() ? you : nameOf(one)), count);

/** @param {Message} message @param {Reaction} reaction */
function reaction(message, { name, count, users }) {
  return h(
    "button",
    {
      key: name,
      type: "button",
      class: "reaction",
      title: t("{emoji} by {names}", { emoji: `:${name}:`, names: namesOf(users, count) }),
      "aria-pressed": users.includes(me()),
      "data-testid": "reaction",
      "data-name": name,
      "data-count": count,
      onClick: () => toggleReaction(message, name),
    },
    isEmoji(name) ? h(Emoji, { name }) : h("span", { class: "cut" }, `:${name}:`),
    ` ${count}`,
  );
}

/** @param {string} at */
function lastReply(at) {
  const days = daysAgo(at);
  if (days === 0) return t("Last reply {time}", { time: showClock(at) });
  return days === 1 ? t("Last reply yesterday") : t("Last reply {date}", { date: showDay(at) });
}

/** @param {{ message: Message }} props */
function Replies({ message }) {
  const { id } = message;
  const [count, lastAt] = [countReplies(message), lastReplyAt(message)];
  const button = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => {
    const observer = new IntersectionObserver((all) => all.some((one) => one.isIntersecting) && findRepliers(message));
    if (button.current) observer.observe(button.current);
    return () => observer.disconnect();
  }, [count, lastAt]);
  const faces = repliersOf(id).map((handle) => h(Avatar, { key: handle, handle, size: "xs" }));
  const fresh = newItems.value.filter(({ thread }) => thread === id).length;
  const freshText = fresh
    ? plural(fresh, "{count} new", "{count} new|replies", { count: showCapped(fresh) })
    : newRepliesAfter(message) && t("New replies");
  return h(
    "button",
    {
      ref: button,
      type: "button",
      class: freshText ? "replies" : "replies read",
      "data-testid": "replies",
      "data-count": count,
      onClick: () => openThread(id),
    },
    faces.length > 0 && h("span", { class: "faces" }, faces),
    h("b", null, plural(count, "{count} reply", "{count} replies")),
    freshText && h("span", { class: "fresh" }, freshText),
    lastAt && h("span", { class: "meta wide-only" }, lastReply(lastAt)),
  );
}

/** @param {{ message: Message, isInThread: boolean }} props */
export function Under({ message, isInThread }) {
  const hasReplies = countReplies(message) > 0 && !isInThread;
  const reactions = message.deleted_at ? [] : message.reactions;
  const isDrafted = !isInThread && hasDraftReply({ channel: message.channel, thread: message.id });
  const draft = {
    type: "button",
    class: "replies",
    "data-testid": "draft-reply",
    onClick: () => openThread(message.id),
  };
  return (hasReplies || isDrafted || reactions.length > 0) && h(
    "div",
    { class: "under" },
    reactions.map((one) => reaction(message, one)),
    hasReplies && h(Replies, { message }),
    isDrafted && h("button", draft, icon("edit", "s"), h("b", null, t("Draft reply"))),
  );
}
