// A conversation: a window over its messages that never moves under a reader.
//
// The scroller begins at its end (`column-reverse`), so older messages load above without any correction. A change below the reader's
// first visible message is corrected once (`steady`).

import { isPrivate } from "./channels.js";
import { Composer } from "./composer.js";
import { archivedNote, menu } from "./details.js";
import { arrange, h, showDay } from "./dom.js";
import { Editor } from "./editor.js";
import { alias, pending, stored } from "./message.js";
import { pick } from "./reactions.js";
import { NOTHING_READ } from "./unread.js";

export const PAGE = 100;
const MESSAGES_MAX = 400;
const SAME_AUTHOR_MS = 5 * 60_000;
const SEEN_AFTER_MS = 500;

// The gateway omits empty fields, so their earlier values must be cleared.
const whole = (message) => ({ starred_by: [], reactions: [], ...message });

const byId = (a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0);

/**
 * The id that is one microsecond later.
 * @param {string} id
 * @returns {string}
 */
const nextId = (id) => String(BigInt(id.replace(".", "")) + 1n).padStart(16, "0").replace(/\d{6}$/, ".$&");

export class Conversation {
  // `target`: the message at which it opens. `thread`: the first message, if this is a thread (`thread.js`).
  constructor(app, channel, target, thread = null) {
    Object.assign(this, { app, channel, target, thread, side: null, messages: [], isAtStart: false, isAtEnd: false, rows: new Map(), heard: [], missed: 0 });
    this.list = h("div", { class: "list", role: "feed", "aria-label": `Messages in ${channel}` });
    this.scroller = h("div", { class: "scroller", "data-testid": "messages", tabindex: "0" }, this.list);
    this.above = h("div", { class: "bar", hidden: true }, [
      "Unread messages above",
      h("button", { type: "button", onclick: () => this.goToUnread() }, "Go there"),
      h("button", { type: "button", title: "Shift+Esc", onclick: () => this.markRead() }, "Mark as read"),
    ]);
    this.jump = h("button", { type: "button", class: "jump", "data-testid": "jump-newest", hidden: true }, "Newest");
    this.jump.addEventListener("click", () => this.goToEnd());
    this.composer = new Composer(app, { channel, thread }, () => this.goToEnd(), () => this.editLast());
    this.archived = archivedNote(app, channel);
    this.main = h(
      thread ? "aside" : "main",
      { class: thread ? "conversation thread" : "conversation", "data-testid": thread ? "thread" : "conversation", "aria-label": thread ? "Thread" : channel },
      this.header(),
      this.archived,
      this.above,
      this.scroller,
      h("div", { class: "over" }, this.jump),
      this.composer.element,
    );
    this.describe();
    this.scroller.addEventListener("scroll", () => this.scrolled(), { passive: true });
    this.list.addEventListener("keydown", (event) => this.key(event));
    this.main.addEventListener("dragover", (event) => event.dataTransfer.types.includes("Files") && event.preventDefault());
    this.main.addEventListener("drop", (event) => {
      if (!event.dataTransfer.files.length) return;
      event.preventDefault();
      if (this.composer.takesFiles) this.composer.files.add(event.dataTransfer.files);
    });
    this.load();
  }

  header() {
    this.heading = h("h1");
    this.topic = h("p", { class: "topic", "data-testid": "topic" });
    const names = h("div", { class: "names" }, this.heading, this.topic);
    return h("header", { class: "title" }, this.app.backButton(), names, menu(this.app, this.channel));
  }

  // Whether a stored or pending message belongs here.
  shows({ thread, broadcast }) {
    return !thread || broadcast || !this.app.hasThreads;
  }

  // Shows the title and the topic, and whether people can write here.
  describe() {
    const { sign, name, address, note } = this.app.channels.title(this.channel);
    const { topic, archived, retention_days: days } = this.app.channels.get(this.channel);
    const kept = days && `messages are kept for ${days} ${days === 1 ? "day" : "days"}`;
    const notes = [address, note, archived && "archived", kept].filter(Boolean);
    this.heading.replaceChildren(sign, h("bdi", null, name), ...(notes.length ? [" ", h("small", { class: "muted" }, notes.join(", "))] : []));
    this.topic.replaceChildren(topic ?? "");
    this.topic.title = topic ?? "";
    this.topic.hidden = !topic;
    this.archived.hidden = !archived;
    const label = `${sign.trim()}${name}`;
    this.composer.describe({ name: `Message to ${label}`, prompt: `Message ${label}`, isArchived: archived });
    this.side?.describe();
    if (this.main.isConnected) this.app.nameTab();
  }

  close() {
    this.side?.close();
    this.isClosed = true;
    this.composer.close();
    clearTimeout(this.seenTimer);
  }

  async read(query, limit = PAGE) {
    return this.bodyOf(await this.app.history(this.channel, `limit=${limit}&${query}`));
  }

  // The body of an answer. None if there is no such thing, or the view is closed.
  bodyOf({ status, body }) {
    if (status === 404 && !this.isClosed) this.app.missing(!this.thread);
    return status === 200 && !this.isClosed ? body : null;
  }

  /**
   * Loads a page up to and with this id, and the page after it. The id need not be that of a shown message.
   * @param {string} id
   * @param {object[]} [also] messages to show among them
   * @returns {Promise<boolean>} whether both pages came
   */
  async loadAround(id, also = []) {
    const [before, after] = await Promise.all([this.read(`before=${nextId(id)}`), this.read(`order=asc&after=${id}`)]);
    if (!before || !after) return false;
    this.replace([...before.messages, ...also, ...after.messages]);
    this.reach(!before.has_more, !after.has_more);
    return true;
  }

  async load() {
    const { channels, server } = this.app;
    // The read position comes with the list of conversations.
    if (isPrivate(this.channel) && !channels.known.has(this.channel)) await channels.loading;
    const unread = (this.newFrom = this.thread ? null : this.app.unread.upTo(this.channel));
    if (this.target && this.thread) {
      if (!(await this.loadAround(this.target))) return;
    } else if (this.target) {
      const { status, body } = await server.read(`/v1/messages/${this.target}`);
      if (status !== 200) return this.isClosed ? null : this.app.missing(false);
      const { id, thread } = body.message;
      // A reply is shown in the channel if retention has removed the first message of its thread.
      const isInThread = !this.shows(body.message) && (await server.read(`/v1/messages/${thread}`)).status === 200;
      if (this.isClosed) return;
      if (isInThread) return this.app.replace(`${location.pathname.replace(this.target, thread)}?thread=${thread}&reply=${id}`);
      if (!(await this.loadAround(id, [body.message]))) return;
    } else {
      const page = await this.read("order=desc");
      if (!page) return;
      const oldest = page.messages.at(-1)?.id;
      if (unread && oldest > unread && page.has_more) {
        // The unread messages exceed one page, so begin at the read position.
        if (!(await this.loadAround(unread))) return;
      } else {
        this.take(page.messages);
        this.reach(!page.has_more, true);
      }
    }
    this.isLoaded = true;
    this.draw();
    this.place();
    this.scrolled();
    if (this.isStale) this.refresh();
  }

  // Where a conversation opens: at the wanted message, at the first unread one, or at the end if all unread ones fit.
  place() {
    const first = this.list.querySelector("[data-testid=unread-line]");
    const wanted = this.rows.get(this.target)?.element ?? first;
    if (!wanted) return;
    const room = this.scroller.clientHeight;
    const below = this.list.getBoundingClientRect().bottom - wanted.getBoundingClientRect().top;
    if (wanted !== first || below > room) wanted.scrollIntoView({ block: wanted === first ? "start" : "center" });
  }

  take(messages) {
    const known = new Map(this.messages.map((message) => [message.id, message]));
    for (const message of messages) known.set(message.id, { ...known.get(message.id), ...whole(message) });
    this.messages = [...known.values()].sort(byId);
  }

  // Replaces the messages, but keeps their local fields, such as the number of copies.
  replace(messages) {
    const ids = new Set(messages.map(({ id }) => id));
    this.messages = this.messages.filter(({ id }) => ids.has(id));
    this.take(messages);
  }

  // Notes whether the page reaches either end. The answer may lack recent events, so they are applied again. If the answer was
  // newer, another event follows.
  reach(isAtStart, isAtEnd) {
    Object.assign(this, { isAtStart, isAtEnd });
    const known = new Set(this.messages.map(({ id }) => id));
    const first = this.messages[0]?.id ?? "";
    this.take(this.heard.filter(({ id }) => known.has(id) || (isAtEnd && id > first)));
  }

  remember(message) {
    this.heard.push(message);
    if (this.heard.length > MESSAGES_MAX) this.heard.shift();
  }

  get isEnd() {
    return this.isAtEnd && this.scroller.scrollTop > -8;
  }

  // Changes something, and keeps the first visible message where it is. At the end, the end stays in view.
  steady(change) {
    if (this.isEnd) return change();
    const top = this.scroller.getBoundingClientRect().top;
    const anchor = [...this.list.children].find((row) => row.getBoundingClientRect().top >= top);
    const before = anchor?.getBoundingClientRect().top;
    change();
    if (anchor?.isConnected) this.scroller.scrollTop += anchor.getBoundingClientRect().top - before;
  }

  // Draws at most once a frame.
  changed() {
    this.side?.changed();
    if (this.frame || this.isClosed) return;
    this.frame = requestAnimationFrame(() => {
      this.frame = null;
      if (!this.isClosed) this.steady(() => this.draw());
      this.scrolled();
    });
  }

  draw() {
    const rows = [];
    let before = null;
    const isCompact = (user, at, name = "") => before && before.user === user && before.alias === name && at - before.at < SAME_AUTHOR_MS && !before.isLine;
    const next = (key, version, make) => {
      const known = this.rows.get(key);
      const row = known?.version === version ? known : { version, element: make() };
      if (known && known !== row && known.element.contains(document.activeElement)) queueMicrotask(() => row.element.focus());
      this.rows.set(key, row);
      rows.push(row.element);
    };
    let day = "";
    let isNew = false;
    const line = (at) => {
      const name = showDay(at);
      if (name === day) return;
      day = name;
      before = null;
      next(`day ${name}`, "", () => h("h2", { class: "day" }, h("span", null, name)));
    };
    for (const message of this.messages) {
      const at = new Date(message.posted_at);
      line(at);
      if (!isNew && this.newFrom && message.id > this.newFrom && message.user !== this.app.user) {
        isNew = true;
        before = null;
        next("new", "", () => h("div", { class: "new", "data-testid": "unread-line", role: "separator" }, h("span", null, "New")));
      }
      const editor = this.editor?.message.id === message.id ? this.editor : null;
      const edit = () => this.edit(message);
      const row = { isCompact: isCompact(message.user, at, alias(message)), isTarget: message.id === this.target && !this.side?.target, isInThread: Boolean(this.thread), editor, edit };
      const isFresh = message.storedAt && Date.now() - message.storedAt < 4_000;
      const version = [row.isCompact, row.isTarget, this.app.people.name(message.user), message.starred_by, message.copies, isFresh, message.edited_at, message.deleted_at, message.reply_count, JSON.stringify(message.reactions)].join(" ");
      // Rebuilding a row would take the focus from its editor.
      next(message.id, editor ? "editor" : version, () => stored(this.app, message, row));
      before = { user: message.user, alias: alias(message), at };
    }
    if (this.isAtEnd) {
      const shown = new Set(this.messages.map((message) => message.id));
      for (const entry of this.app.outbox.of(this.channel)) {
        if (shown.has(entry.claimed) || !this.shows(entry)) continue;
        const at = new Date(entry.at);
        line(at);
        const row = { isCompact: isCompact(entry.user, at) };
        next(entry.id, `${Math.random()}`, () => pending(this.app, entry, row));
        before = { user: entry.user, alias: "", at };
      }
    }
    if (this.isLoaded && !rows.length) {
      rows.push(h("p", { class: "empty" }, "Nobody has written here yet. Say hello."));
    }
    arrange(this.list, rows);
    const kept = new Set(rows);
    for (const [key, row] of this.rows) if (!kept.has(row.element)) this.rows.delete(key);
    // While the focus is elsewhere, the tab stop of the list is its last message.
    const tabbed = this.list.querySelector("article[tabindex='0']");
    const last = rows.findLast((row) => row.tagName === "ARTICLE");
    if (tabbed && (tabbed === last || this.list.contains(document.activeElement))) return;
    tabbed?.setAttribute("tabindex", "-1");
    last?.setAttribute("tabindex", "0");
  }

  // An event, or a write's answer.
  add(message, isOwn) {
    this.side?.add(message, isOwn);
    if (!this.shows(message)) return;
    this.remember(message);
    const known = this.messages.some(({ id }) => id === message.id);
    if (known || (this.isAtEnd && (this.messages.length < MESSAGES_MAX || this.isEnd))) {
      this.take([message]);
      if (this.isEnd) this.dropOldest();
    } else if (this.isAtEnd) {
      this.isAtEnd = false; // A reader far above keeps the window; the rest loads on the way down.
    }
    if (!known && !isOwn && !this.isEnd) this.missed += 1;
    this.changed();
  }

  // A message as an event shows it.
  update(message) {
    this.side?.update(message);
    if (!this.shows(message)) return;
    this.remember(message);
    this.put(whole(message));
  }

  // A part of a message that the user changed.
  change(part) {
    this.side?.change(part);
    this.put(part);
  }

  put(part) {
    const known = this.messages.find(({ id }) => id === part.id);
    if (!known) return;
    Object.assign(known, part);
    this.changed();
  }

  dropOldest() {
    const surplus = this.messages.length - MESSAGES_MAX;
    if (surplus <= 0) return;
    this.messages.splice(0, surplus);
    this.isAtStart = false;
  }

  // Opens a message for its author to change.
  edit(message) {
    if (!this.app.canEdit(message)) return;
    // Another message is being edited: its text is not lost.
    if (this.editor?.isChanged) return this.editor.input.focus();
    this.editor = new Editor(this.app, message, (editor) => {
      if (this.editor !== editor) return;
      this.editor = null;
      this.changed();
      this.composer.input.focus();
    });
    this.steady(() => this.draw());
    requestAnimationFrame(() => this.editor?.open());
  }

  editLast() {
    const last = this.messages.findLast((message) => this.app.canEdit(message));
    if (last) this.edit(last);
  }

  // After a gap in the events.
  async refresh() {
    this.side?.refresh();
    this.isStale = !this.isLoaded;
    if (this.isStale) return;
    this.heard = []; // The next read is newer than these events.
    if (this.isEnd || !this.messages.length) {
      const page = await this.read("order=desc");
      if (!page) return;
      this.replace(page.messages);
      this.reach(!page.has_more, true);
    } else {
      this.isAtEnd = false; // Until the gap is filled, nothing may come behind it.
      // The displayed messages may have been edited or deleted meanwhile.
      const first = this.messages[0].id;
      const itself = await this.app.server.read(`/v1/messages/${first}`);
      const page = await this.read(`order=asc&after=${first}`, MESSAGES_MAX);
      if (!page) return;
      this.replace([...(itself.status === 200 ? [itself.body.message] : []), ...page.messages]);
      this.reach(this.isAtStart, !page.has_more);
    }
    this.changed();
  }

  scrolled() {
    if (!this.isLoaded || this.isClosed) return;
    const { scrollTop, scrollHeight, clientHeight } = this.scroller;
    const above = scrollHeight - clientHeight + scrollTop;
    if (above < 2 * clientHeight && !this.isAtStart) this.more(false);
    else if (-scrollTop < 2 * clientHeight && !this.isAtEnd) this.more(true);
    if (this.isEnd) this.missed = 0;
    this.jump.hidden = this.isEnd;
    this.jump.textContent = this.missed ? `${this.missed} new` : "Newest";
    clearTimeout(this.seenTimer);
    this.seenTimer = setTimeout(() => this.seen(), SEEN_AFTER_MS);
  }

  async more(isNewer) {
    if (this.isLoading) return;
    this.isLoading = true;
    const edgeNow = () => (isNewer ? this.messages.at(-1) : this.messages[0]);
    const edge = edgeNow();
    const page = edge && (await this.read(isNewer ? `order=asc&after=${edge.id}` : `order=desc&before=${edge.id}`));
    // Other messages may be shown by now, and this page is not beside them.
    if (page && edgeNow()?.id === edge.id) {
      this.steady(() => {
        this.take(page.messages);
        const surplus = this.messages.length - MESSAGES_MAX;
        if (isNewer) {
          this.reach(this.isAtStart, !page.has_more);
          if (surplus > 0) [this.messages, this.isAtStart] = [this.messages.slice(surplus), false];
        } else {
          this.reach(!page.has_more, this.isAtEnd);
          if (surplus > 0) [this.messages, this.isAtEnd] = [this.messages.slice(0, MESSAGES_MAX), false];
        }
        this.draw();
      });
    }
    this.isLoading = false;
    if (page) this.scrolled();
  }

  async goToEnd() {
    if (!this.isAtEnd) {
      const page = await this.read("order=desc");
      if (!page) return;
      this.replace(page.messages);
      this.reach(!page.has_more, true);
      this.draw();
    }
    this.scroller.scrollTop = 0;
    this.missed = 0;
    this.changed();
  }

  // The read position advances over messages that were visible in a focused window. It never skips a gap.
  seen() {
    if (this.isHeld || !document.hasFocus() || document.visibilityState !== "visible" || this.isClosed) return;
    const read = this.app.unread.upTo(this.channel);
    const { top, bottom } = this.scroller.getBoundingClientRect();
    const unread = this.messages.filter((message) => !read || message.id > read);
    const isVisible = (message) => {
      const place = this.rows.get(message.id)?.element.getBoundingClientRect();
      return place && place.bottom > top && place.top < bottom;
    };
    const isGap = read && this.messages.length && this.messages[0].id > read && !this.isAtStart;
    const isBegun = unread.length > 0 && !isGap && isVisible(unread[0]);
    let last = null;
    if (isBegun || !read) for (const message of unread) if (isVisible(message)) last = message.id;
    if (last) this.app.unread.set(this.channel, last);
    // The newest message of the channel may be a reply in a thread.
    if (this.isAtEnd && last === this.messages.at(-1)?.id) this.app.unread.all(this.channel);
    this.above.hidden = !unread.length || isBegun || !read || !this.isEnd;
  }

  // The user wants to come back to this message: reading goes on when the conversation is opened again.
  markUnread(message) {
    const before = this.messages[this.messages.indexOf(message) - 1]?.id ?? NOTHING_READ;
    this.isHeld = true;
    this.newFrom = before;
    this.app.unread.move(this.channel, before);
    this.changed();
  }

  async markRead() {
    this.isHeld = false;
    const last = this.messages.at(-1);
    if (last) this.app.unread.set(this.channel, last.id);
    this.newFrom = null;
    this.above.hidden = true;
    this.changed();
    // The loaded messages may end before the newest one.
    if (!this.isAtEnd) await this.app.findNewest(this.channel);
    this.app.unread.all(this.channel);
  }

  async goToUnread() {
    const read = this.app.unread.upTo(this.channel);
    if (!(await this.loadAround(read))) return;
    this.newFrom = read;
    this.above.hidden = true;
    this.draw();
    this.list.querySelector("[data-testid=unread-line]")?.scrollIntoView({ block: "start" });
  }

  // The list is one tab stop, and the arrow keys move in it.
  key(event) {
    const articles = [...this.list.querySelectorAll("article")];
    const place = articles.indexOf(event.target.closest("article"));
    const focus = (article) => {
      if (!article) return;
      articles.forEach((other) => other.setAttribute("tabindex", other === article ? "0" : "-1"));
      article.focus();
      event.preventDefault();
    };
    if (event.ctrlKey || event.metaKey || event.altKey || place < 0) return;
    const moves = { ArrowUp: place - 1, ArrowDown: place + 1, Home: 0, End: articles.length - 1 };
    if (event.key in moves) return focus(articles[Math.max(0, moves[event.key])]);
    if (event.key === "Escape") return this.composer.input.focus();
    const message = this.messages.find(({ id }) => id === articles[place].dataset.id);
    if (!message || event.target.tagName !== "ARTICLE") return;
    if (event.key === "s") this.app.star(message, !message.starred_by.includes(this.app.user));
    if (event.key === "c") this.app.copyLink(message);
    if (event.key === "e" && this.app.canEdit(message)) {
      event.preventDefault(); // The letter would be typed into the editor.
      this.edit(message);
    }
    if (event.key === "Delete" && this.app.canDelete(message)) this.app.remove(message);
    if (event.key === "r" && !message.deleted_at) {
      event.preventDefault();
      pick(this.app, message);
    }
    if (event.key === "t" && !this.thread) {
      event.preventDefault();
      this.app.openThread(message.thread ?? message.id);
    }
    if (event.key === "u" && !this.thread) this.markUnread(message);
  }
}
