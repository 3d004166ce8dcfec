// A poll in its message.

import { request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useId } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { enumerated, plural, showNumber, t } from "../../lib/language.js";
import { channel } from "../../store/channels.js";
import { reread } from "../../store/messages.js";
import { nameOf } from "../../store/people.js";
import { isAdmin, me } from "../../store/session.js";
import { isSending, loadVote, namesAll, ownVote, vote } from "../../store/votes.js";
import { showWhen } from "../times/when.js";
import { Avatar } from "../ui/avatar.js";
import { confirmed } from "../ui/dialog.js";
import { attempt } from "../ui/toast.js";
import { showVoters } from "./voters.js";
/** @import { Poll } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */
/** @import { Message } from "../../store/messages.js" */

/** @typedef {{ message: Message, poll: Poll, own: number[] | undefined, isOpen: boolean, name: string }} Shown */

/** No event reports a vote on another device, so the focus reads it again. @param {string} id @param {Poll} poll */
function useOwnVote(id, poll) {
  const isNeeded = !namesAll(poll);
  useEffect(() => {
    if (!isNeeded) return;
    const load = () => loadVote(id);
    load();
    if (!poll.closed_at) addEventListener("focus", load);
    return () => removeEventListener("focus", load);
  }, [id, isNeeded, poll.closed_at]);
  return ownVote(id, poll);
}

/** @param {string} id */
async function askToClose(id) {
  const text = t("Nobody can vote afterwards, and the poll cannot be opened again.");
  if (!await confirmed({ title: t("Close the poll?"), text, action: t("Close the poll") })) return;

  await attempt(request("POST", `/v1/messages/${id}/poll/close`));
  reread(id);
}

/** A browser would choose the option that an arrow reaches, and so vote for it. @param {KeyboardEvent} event */
function moveFocus(event) {
  const step = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[event.key];
  if (!step || event.altKey || event.metaKey) return;

  event.preventDefault();
  const control = /** @type {HTMLInputElement} */ (event.currentTarget);
  const all = [...control.closest(".poll")?.querySelectorAll("input") ?? []];
  all.at((all.indexOf(control) + step) % all.length)?.focus();
}

/** @param {Shown} shown @param {number} index */
function control({ message, poll, own, name }, index) {
  const checked = Boolean(own?.includes(index));
  const others = poll.multiple && own ? own.filter((other) => other !== index) : [];
  return h("input", {
    type: poll.multiple ? "checkbox" : "radio",
    name,
    checked,
    // A vote replaces all choices, also those that the web app does not know yet.
    disabled: poll.multiple && !own,
    onKeyDown: moveFocus,
    onChange: () => vote(message.id, checked ? others : [...others, index]),
  });
}

/** @param {string[]} users */
function faces(users) {
  const avatars = users.map((handle) => h(Avatar, { key: handle, handle, size: "xs" }));
  return h("span", { class: "faces", title: enumerated(users.map(nameOf)) }, avatars);
}

/** @param {Shown} shown @param {number} index */
function option(shown, index) {
  const { poll, own, isOpen } = shown;
  const { text, count, users } = poll.options[index];
  const isOwn = Boolean(own?.includes(index));
  const hasWon = poll.closed_at && count > 0 && poll.options.every((other) => other.count <= count);

  return h(
    isOpen ? "label" : "div",
    {
      class: hasWon ? "poll-option won" : "poll-option",
      style: { "--share": `${Math.round(100 * count / Math.max(poll.voters, 1))}%` },
      "data-testid": "poll-option",
      "data-own": isOwn,
    },
    isOpen && control(shown, index),
    h(
      "span",
      { class: "grow" },
      h("bdi", null, text),
      isOwn && !isOpen && h("span", { class: "meta" }, t("Your vote")),
    ),
    users.length > 0 && faces(users),
    h("b", null, showNumber(count)),
  );
}

/** @param {Poll} poll */
function ending({ closed_at, closes_at }) {
  if (closed_at) return t("Closed {when}|poll", { when: showWhen(closed_at, true) });
  return closes_at && t("Closes {when}|poll", { when: showWhen(closes_at, true) });
}

/** @param {string} label @param {() => unknown} onClick */
const link = (label, onClick) => h("button", { type: "button", class: "link", onClick }, label);

/** @param {Shown} shown */
function footer({ message: { id, user }, poll, own, isOpen }) {
  const total = plural(poll.voters, "{count} vote", "{count} votes");
  const facts = [poll.multiple && t("Several answers"), poll.anonymous && t("Anonymous"), ending(poll)];

  return h(
    "footer",
    { class: "meta" },
    h(
      "span",
      null,
      poll.voters && !poll.anonymous ? link(total, () => showVoters(id, poll)) : total,
      facts.filter(Boolean).map((fact) => ` · ${fact}`),
      isSending(id) && h("span", { class: "late" }, " · ", t("Sending your vote…")),
    ),
    isOpen && Boolean(own?.length) && link(t("Take back my vote"), () => vote(id, [])),
    isOpen && (user === me() || isAdmin()) && link(t("Close the poll"), () => askToClose(id)),
  );
}

/** @param {{ message: Message, poll: Poll, question: Child }} props */
export function Card({ message, poll, question }) {
  const name = useId();
  const own = useOwnVote(message.id, poll);
  const shown = { message, poll, own, name, isOpen: !poll.closed_at && !channel(message.channel).archived };
  const state = poll.closed_at ? "closed" : "open";

  return h(
    "div",
    { class: "poll", role: "group", "aria-labelledby": name, "data-testid": "poll", "data-state": state },
    h(
      "div",
      { class: "poll-question" },
      h("div", { id: name, class: "grow" }, question),
      poll.closed_at && h("span", { class: "tag" }, icon("lock"), t("Closed|poll")),
    ),
    poll.options.map((_, index) => option(shown, index)),
    footer(shown),
  );
}
