// Renders one stored or pending message as an article.

import { h, showClock, showSince, showWhole } from "./dom.js";
import { EMOJI } from "./emoji.js";
import { attached } from "./files.js";
import { pick, reactions } from "./reactions.js";
import { show } from "./text.js";
import { mentions } from "./unread.js";

const JUST_STORED_MS = 4_000;

const copies = (count) => `${count} ${count === 1 ? "copy" : "copies"}`;

function button(label, onclick, attributes = {}) {
  return h("button", { type: "button", onclick, ...attributes }, label);
}

// The name under which a program posts, if it chose one.
export const alias = ({ extras, user }) => (typeof extras?.username === "string" && extras.username !== user ? extras.username.trim().slice(0, 80) : "");

// A program can choose any name, so its user stands beside it.
function header(app, message, at) {
  const name = alias(message);
  const emoji = message.extras?.icons?.emoji;
  const icon = name && typeof emoji === "string" && EMOJI[emoji.replaceAll(":", "")];
  return h(
    "header",
    null,
    h("span", { class: "avatar", "aria-hidden": "true" }, icon || [...(name || app.people.name(message.user))][0]),
    name && h("strong", { "data-testid": "alias" }, name),
    app.people.show(message.user, { class: name ? "author muted" : "author", "data-testid": "author" }),
    typeof message.extras?.username === "string" && h("span", { class: "bot", "data-testid": "bot" }, "bot"),
    h("time", { datetime: at.toISOString(), title: showWhole(at) }, showClock(at)),
  );
}

function stars({ user, people }, message) {
  const count = message.starred_by.length;
  if (!count) return null;
  const own = message.starred_by.includes(user);
  const names = message.starred_by.slice(0, 20).map((name) => people.text(name)).join(", ");
  return h("span", { class: own ? "stars own" : "stars", title: `Starred by ${names}` }, `★ ${count}`);
}

function fate(message) {
  if (!message.copies) return null;
  const isNew = Date.now() - message.storedAt < JUST_STORED_MS;
  const isAlone = message.copies === 1;
  const text = isNew || isAlone ? `Stored on ${copies(message.copies)}` : `✓${message.copies}`;
  const kind = isAlone ? "fate warn" : "fate";
  return h("span", { class: kind, title: `Stored on ${copies(message.copies)}` }, text);
}

// Opens the thread of a message that has replies.
function replies(app, message, row) {
  const count = message.reply_count;
  if (!count || row.isInThread) return null;
  const label = [h("strong", null, `${count} ${count === 1 ? "reply" : "replies"}`), ` ${showSince(message.last_reply_at)}`];
  return button(label, () => app.openThread(message.id), { class: "replies", "data-testid": "replies", "data-count": count });
}

function deleted(app, message, row, at) {
  return h(
    "article",
    {
      class: `message deleted${row.isCompact ? " compact" : ""}`,
      "data-testid": "message",
      "data-id": message.id,
      "data-state": "deleted",
      "aria-label": `${app.people.text(message.user)}, ${showClock(at)}, deleted`,
      tabindex: "-1",
    },
    row.isCompact ? h("time", { class: "aside", title: showWhole(at) }, showClock(at)) : header(app, message, at),
    h("p", { class: "muted" }, "This message was deleted"),
    h("footer", null, replies(app, message, row)),
  );
}

// A stored message. `row` has the editor if the message is being edited. It also says whether the author's name stands before it already, and whether the page was opened at it.
export function stored(app, message, row) {
  try {
    return whole(app, message, row);
  } catch (error) {
    // One message must not hide the others, and an admin must be able to delete it.
    console.error(error);
    return h(
      "article",
      { class: "message", "data-testid": "message", "data-id": message.id, "data-state": "stored", tabindex: "-1" },
      h("header", null, h("bdi", { class: "author", "data-testid": "author" }, message.user)),
      row.editor?.element ?? h("div", { class: "text", "data-testid": "text", dir: "auto" }, message.text),
      app.canDelete(message) && h("div", { class: "toolbar" }, button("Delete", () => app.remove(message))),
    );
  }
}

/**
 * A stored message with all its parts.
 * @param {object} app
 * @param {object} message
 * @param {object} row
 * @returns {HTMLElement}
 */
function whole(app, message, row) {
  const at = new Date(message.posted_at);
  if (message.deleted_at) return deleted(app, message, row, at);
  const isStarred = message.starred_by.includes(app.user);
  const isForUser = message.user !== app.user && mentions(message.text, app.user);
  const text = row.editor?.element ?? show(message.text);
  const edited = message.edited_at && h("span", { "data-testid": "edited", title: showWhole(new Date(message.edited_at)) }, "edited");
  const count = (message.reactions ?? []).reduce((sum, one) => sum + one.count, 0);
  const given = count ? `, ${count} ${count === 1 ? "reaction" : "reactions"}` : "";
  const label = `${app.people.text(message.user)}, ${showClock(at)}, ${message.text.slice(0, 200)}${given}`;
  return h(
    "article",
    {
      class: `message${row.isCompact ? " compact" : ""}${row.isTarget || isForUser ? " target" : ""}`,
      "data-testid": "message",
      "data-id": message.id,
      "data-state": "stored",
      "data-copies": message.copies,
      "data-starred": String(isStarred),
      "aria-label": label,
      tabindex: "-1",
    },
    row.isCompact ? h("time", { class: "aside", title: showWhole(at) }, showClock(at)) : header(app, message, at),
    text,
    attached(message),
    !row.editor && h("footer", null, reactions(app, message), edited, stars(app, message), replies(app, message, row), fate(message)),
    !row.editor && h(
      "div",
      { class: "toolbar" },
      button("React", () => pick(app, message), { title: "React (r)" }),
      !row.isInThread && app.hasThreads && button("Reply in thread", () => app.openThread(message.thread ?? message.id), { title: "Reply in thread (t)" }),
      button("Star", () => app.star(message, !isStarred), { "aria-pressed": String(isStarred), title: "Star (s)" }),
      button("Copy link", () => app.copyLink(message), { title: "Copy link (c)" }),
      app.canEdit(message) && button("Edit", row.edit, { title: "Edit (e)" }),
      app.canDelete(message) && button("Delete", () => app.remove(message), { title: "Delete (Del)" }),
    ),
  );
}

const SILENT_MS = 400;
const STOP_AFTER_MS = 10_000;

// A pending message.
export function pending(app, entry, row) {
  const at = new Date(entry.at);
  const outbox = app.outbox;
  const state = { sending: "Sending", waiting: entry.reason, failed: entry.reason }[entry.state];
  const isSilent = entry.state === "sending" && Date.now() - entry.at < SILENT_MS;
  const canStop = entry.state === "waiting" && Date.now() - entry.at >= STOP_AFTER_MS;
  const edit = () => {
    outbox.remove(entry);
    app.edit(entry);
  };
  return h(
    "article",
    {
      class: `message pending${row.isCompact ? " compact" : ""}`,
      "data-testid": "message",
      "data-state": entry.state,
      "data-starred": "false",
      "aria-label": `${app.people.text(entry.user)}, ${showClock(at)}, ${entry.text.slice(0, 200)}`,
      tabindex: "-1",
    },
    row.isCompact ? h("time", { class: "aside" }, showClock(at)) : header(app, entry, at),
    show(entry.text),
    h(
      "footer",
      { class: entry.state === "failed" ? "bad" : "" },
      isSilent ? null : h("span", { class: "fate" }, state),
      canStop && button("Stop trying", () => outbox.stop(entry)),
      entry.state === "failed" && [
        button("Try again", () => outbox.again(entry)),
        button("Edit", edit),
        button("Discard", () => outbox.remove(entry)),
      ],
    ),
  );
}
