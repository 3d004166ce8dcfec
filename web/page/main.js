// The application: the session, the open screen, and events from the gateway.

import { Channels, isPrivate } from "./channels.js";
import { showCluster } from "./cluster.js";
import { Conversation } from "./conversation.js";
import { confirmed, h, sentence } from "./dom.js";
import { newKey, read, write } from "./keep.js";
import { People } from "./names.js";
import { Notices } from "./notices.js";
import { Outbox } from "./outbox.js";
import { invitation, signIn } from "./people.js";
import * as screens from "./screens.js";
import { bodyOf, Server } from "./server.js";
import { openKeys, openSwitcher } from "./switcher.js";
import { typed } from "./text.js";
import { Thread } from "./thread.js";
import { Unread } from "./unread.js";

const VERSION = import.meta.url.split("/").at(-2);
const ANNOUNCE_MS = 2_000;
const JOINED_MS = 1_000;
const TRIES_MAX = 10;

const channelPath = (channel) => `/c/${encodeURIComponent(channel)}`;

class App {
  constructor() {
    this.setTheme(read("theme", "auto"));
    this.bar = h("div", { class: "connection", "data-testid": "connection", "data-state": "connecting", role: "status" });
    this.announcer = h("div", { class: "unseen", "data-testid": "announcer", "aria-live": "polite" });
    this.sidebar = h("nav", { class: "sidebar", "data-testid": "sidebar", "aria-label": "Conversations" });
    this.place = h("div", { class: "place" });
    this.frame = h("div", { class: "app" }, this.sidebar, this.place);
    document.body.replaceChildren(this.bar, this.frame, this.announcer);
    document.addEventListener("click", (event) => this.click(event));
    document.addEventListener("keydown", (event) => this.key(event));
    addEventListener("popstate", () => this.back());
    addEventListener("focus", () => this.view?.seen?.());
    this.gateways = [];
    this.begin();
  }

  setTheme(theme) {
    document.documentElement.dataset.theme = theme;
  }

  async begin() {
    const session = await fetch("/v1/session").then((answer) => answer.json()).catch(() => null);
    if (!session) return setTimeout(() => this.begin(), 1_000);
    this.isClosed = session.cluster === "closed";
    const isInvited = location.pathname === "/invite" && location.hash;
    if (!session.user || isInvited) {
      this.frame.classList.add("alone");
      return this.place.replaceChildren(location.pathname === "/invite" ? invitation(this) : signIn(this, this.isClosed));
    }
    this.frame.classList.remove("alone");
    this.user = session.user;
    this.isAdmin = session.admin;
    this.hasAccount = session.account;
    this.hasEdits = session.edits;
    this.hasNames = session.display_name !== undefined; // Gateways of an earlier version have none.
    this.people = new People(this, session.display_name);
    this.channels = new Channels(this);
    this.unread = new Unread(this);
    this.notices = new Notices(this);
    this.rereading = new Map();
    this.hasThreads = true;
    const event = (news) => this.hear(news);
    const reset = () => this.refresh();
    const poll = () => this.view?.refresh?.();
    this.server = new Server(this.user, { event, reset, poll, hello: (news) => this.greet(news), state: (state) => this.showState(state), signedOut: () => this.signedOut() });
    this.outbox = new Outbox(this);
    this.people.load();
    this.channels.load();
    // Without the list, a private conversation has no name. While no data node leads, the page opens without it.
    await Promise.race([this.loadSidebar(), new Promise((wake) => setTimeout(wake, JOINED_MS))]);
    this.route();
  }

  loadSidebar() {
    if (!this.channels.isShared) this.channels.joined.forEach((channel) => this.findNewest(channel));
    return this.channels.loadJoined();
  }

  async signIn(path, fields) {
    const headers = { "Content-Type": "application/json" };
    const answer = await fetch(path, { method: "POST", headers, body: JSON.stringify(fields) });
    if (answer.ok) {
      if (location.pathname === "/invite") history.replaceState(null, "", "/");
      this.begin();
    }
    return { status: answer.status, body: bodyOf(answer.status, await answer.text()) };
  }

  // The token was revoked, or the cluster was closed. Unsent text stays in the browser.
  signedOut() {
    location.reload();
  }

  async signOut() {
    const answer = await fetch("/v1/session", { method: "DELETE" }).catch(() => null);
    if (!answer || answer.status >= 500) return this.notice("You are still signed in: the cluster does not answer. Try again.");
    location.assign("/");
  }

  // Paths and screens

  go(path) {
    history.pushState(null, "", path);
    this.route();
  }

  replace(path) {
    history.replaceState(null, "", path);
    this.route();
  }

  // Back and forward between a conversation and one of its threads leave the conversation as it is.
  back() {
    const url = new URL(location.href);
    if (this.view?.path !== url.pathname) return this.route();
    this.showThread(url.searchParams.get("thread"));
  }

  // Opens the thread of a message beside the conversation. Null closes it.
  openThread(id) {
    history.pushState(null, "", `${location.pathname}${id ? `?thread=${id}` : ""}`);
    this.showThread(id);
  }

  showThread(id) {
    const { view } = this;
    if ((view.side?.thread ?? null) === id) return view.side?.composer.input.focus();
    view.side?.close();
    view.side?.main.remove();
    const reply = new URLSearchParams(location.search).get("reply")?.match(/^\d{10}\.\d{6}$/)?.[0];
    view.side = id ? new Thread(this, view.channel, reply, id) : null;
    if (id) view.main.after(view.side.main);
    else view.composer.input.focus();
  }

  click(event) {
    const link = event.target.closest?.("a[href^='/']:not([download], [target])");
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey || event.button !== 0) return;
    event.preventDefault();
    this.go(link.getAttribute("href"));
  }

  async route() {
    if (!this.user) return;
    const url = new URL(location.href);
    const [screen, ...rest] = url.pathname.split("/").filter(Boolean).map(decodeURIComponent);
    this.frame.classList.remove("menu");
    if (!screen) return this.goHome();
    this.view?.close?.();
    this.view = null;
    const make = {
      c: () => this.open(rest[0], rest[1]),
      channels: () => screens.channels(this),
      search: () => screens.search(this, url),
      stars: () => screens.stars(this),
      cluster: () => this.openCluster(),
      settings: () => screens.settings(this),
      users: () => screens.users(this),
      invite: () => screens.invite(this),
    }[screen];
    const main = (make ?? (() => screens.missing(this)))();
    this.place.replaceChildren(main);
    if (this.view?.path) this.showThread(url.searchParams.get("thread"));
    this.nameTab();
    this.drawSidebar();
  }

  nameTab() {
    const count = this.unread.total ? `(${this.unread.total}) ` : "";
    document.title = `${count}${this.place.querySelector("h1")?.textContent.trim() || "Lockstep"} – Lockstep`;
  }

  async goHome() {
    const last = read(`last:${this.user}`, null);
    if (!last) await this.channels.load();
    const wanted = last ?? (this.channels.open.includes("general") ? "general" : this.channels.shown[0]);
    history.replaceState(null, "", wanted ? channelPath(wanted) : "/channels");
    this.route();
  }

  open(channel, message) {
    if (!channel) return screens.channels(this);
    write(`last:${this.user}`, channel);
    this.channels.join(channel);
    this.view = new Conversation(this, channel, message);
    this.view.path = location.pathname;
    return this.view.main;
  }

  openCluster() {
    this.view = showCluster(this);
    return this.view.main;
  }

  // Shows that there is nothing here. `isGone`: the channel, and not only a message of it.
  missing(isGone = true) {
    const channel = this.view?.channel;
    this.view?.close?.();
    this.view = null;
    if (isGone) {
      if (read(`last:${this.user}`, null) === channel) write(`last:${this.user}`, undefined);
      this.channels.forget(channel);
    }
    this.place.replaceChildren(screens.missing(this));
  }

  // To another conversation, after the user has left this one.
  goOn() {
    write(`last:${this.user}`, undefined);
    const [next] = this.channels.shown;
    this.go(next ? channelPath(next) : "/channels");
  }

  channelsChanged() {
    this.view?.describe?.();
    this.drawSidebar();
  }

  namesChanged() {
    this.channels.arrange();
    this.view?.changed?.();
  }

  backButton() {
    const show = () => this.frame.classList.add("menu");
    return h("button", { type: "button", class: "back quiet", onclick: show, "aria-label": "Conversations" }, "☰");
  }

  ownName() {
    const name = this.people.name(this.user);
    const handle = h("bdi", { "data-testid": "me", class: name === this.user ? null : "handle" }, this.user);
    return name === this.user ? handle : [h("bdi", null, name), " ", handle];
  }

  drawSidebar() {
    if (this.drawing) return;
    this.drawing = requestAnimationFrame(() => {
      this.drawing = null;
      const here = location.pathname;
      const link = (path, label, attributes = {}) =>
        h("a", { href: path, "aria-current": here === path || here.startsWith(`${path}/`) ? "page" : null, ...attributes }, label);
      const conversation = (channel) => {
        const { sign, name, address, note } = this.channels.title(channel);
        const draft = `draft:${this.user}:${channel}`;
        const hasDraft = Boolean(read(draft, "") || read(`${draft}:files`, null)) && this.view?.channel !== channel;
        const mentions = this.unread.mentions(channel);
        const label = [
          h("span", { class: "name", title: address }, sign, h("bdi", null, name)),
          note && h("small", null, note),
          hasDraft && h("span", { title: "Draft" }, "✎"),
          mentions > 0 && h("span", { class: "count", title: "Mentions" }, mentions),
        ];
        return link(channelPath(channel), label, { "data-unread": String(this.unread.has(channel)), "data-mentions": mentions });
      };
      this.nameTab();
      const focused = document.activeElement?.closest?.(".sidebar a")?.getAttribute("href");
      this.sidebar.replaceChildren(
        h("div", { class: "me" }, this.ownName()),
        h("button", { type: "button", class: "find", onclick: () => openSwitcher(this) }, "Go to … ", h("kbd", null, "Ctrl K")),
        ...this.channels.shown.map(conversation),
        h("hr"),
        link("/channels", "All channels"),
        link("/search", "Search"),
        link("/stars", "Stars"),
        link("/cluster", ["Cluster", this.isTroubled && h("span", { title: "The cluster is not whole" }, " ⚠")]),
        ...(this.isAdmin ? [link("/users", "Users")] : []),
        link("/settings", "Settings"),
      );
      if (focused) this.sidebar.querySelector(`a[href="${CSS.escape(focused)}"]`)?.focus();
    });
  }

  // News

  hear(news) {
    const { type, message, channel } = news;
    // The cluster was closed after the page was opened. Drafts and messages on their way stay in the browser.
    if (isPrivate(message?.channel ?? channel?.name) && !this.channels.isShared) return location.reload();
    if (type === "message_deleted") this.unheard = this.unheard?.filter(({ id }) => id !== message.id);
    if (type === "message_posted") {
      this.people.add(message.user);
      this.channels.add(message.channel);
      const isOwn = this.outbox.claim(message);
      // Replies in threads are not news in the sidebar.
      if (!message.thread || message.broadcast) this.unread.hearOfNewest(message.channel, message.id);
      if (message.thread) this.reread(message.thread);
      if (message.user !== this.user) this.unread.hear(message);
      else if (!message.thread) this.unread.set(message.channel, message.id);
      this.notices.hear(message);
      if (this.view?.channel === message.channel) {
        this.view.add(message, isOwn);
        if (message.user !== this.user) this.announce(message);
      }
      if (this.channels.joined.has(message.channel)) this.drawSidebar();
    } else if (type === "messages_imported") this.rereadAll(channel.name);
    else if (type === "conversation_read") this.unread.hearOfRead(channel.name, news.read);
    else if (message && (this.view?.channel === message.channel || this.view?.isOfAll)) this.update(message);
    else if (type === "user_changed") this.people.hear(news.account);
    else if (channel) this.channels.hear(news);
  }

  // An import adds thousands of messages a second, without an event for each.
  rereadAll(channel) {
    this.channels.add(channel);
    this.reading ??= setTimeout(() => {
      this.reading = null;
      if (this.view?.channel === channel) this.view.refresh?.();
    }, ANNOUNCE_MS);
  }

  // Events of private conversations do not show stars and reactions.
  update(message) {
    if (message.starred_by) this.view.update(message);
    else this.reread(message.id);
  }

  // Reads a message again, and shows it. Many changes at once cause one more read.
  async reread(id) {
    if (this.rereading.has(id)) return this.rereading.set(id, true);
    do {
      this.rereading.set(id, false);
      const { status, body } = await this.server.read(`/v1/messages/${id}`);
      const isShown = status === 200 && (this.view?.channel === body.message.channel || this.view?.isOfAll);
      if (isShown) this.view.update(body.message);
    } while (this.rereading.get(id));
    this.rereading.delete(id);
  }

  // One sentence every two seconds at most, and emptied again: it would keep texts that are deleted.
  announce(message) {
    this.unheard = [...(this.unheard ?? []), message];
    this.announcing ??= setTimeout(() => {
      const [first, ...others] = this.unheard;
      if (first) this.announcer.textContent = others.length ? `${others.length + 1} new messages` : `${this.people.text(first.user)}: ${first.text.slice(0, 300)}`;
      [this.unheard, this.announcing] = [[], null];
      setTimeout(() => (this.announcer.textContent = ""), ANNOUNCE_MS);
    }, ANNOUNCE_MS);
  }

  greet({ page, user }) {
    // Another tab signed in as somebody else.
    if (this.greeted && user !== undefined && user !== this.greeted) location.reload();
    this.greeted = user ?? this.greeted;
    this.isOld = page !== undefined && page !== VERSION;
    this.server.askOverHttp("GET", "/v1/cluster").then(({ body }) => this.hearCluster(body)).catch(() => {});
  }

  hearCluster(cluster) {
    this.gateways = cluster.gateways ?? [];
    const isTroubled = cluster.nodes?.some((node) => node.state === "offline") ?? false;
    if (isTroubled !== this.isTroubled) {
      this.isTroubled = isTroubled;
      this.drawSidebar();
    }
  }

  showState(state) {
    this.bar.dataset.state = state;
    const parts = [];
    if (state === "live" && this.isOld) {
      parts.push("There is a new version of this page. ", h("button", { type: "button", onclick: () => location.reload() }, "Reload"));
    } else if (this.server?.hasEvents === false) {
      parts.push("This cluster has no live events yet: an operator finishes the upgrade with ", h("code", null, "lockstep upgrade"), ".");
    } else if (state === "connecting") parts.push("Connecting …");
    else if (state === "offline") parts.push("This gateway does not answer. Your messages are kept here. ", this.others());
    this.bar.replaceChildren(...parts.flat());
  }

  // The same path at the other gateways. On one machine, the host stays as it was typed, since cookies belong to it.
  others() {
    const isLocal = (host) => ["localhost", "127.0.0.1", "[::1]"].includes(host);
    const links = this.gateways.map(({ name, url }) => {
      const other = new URL(location.pathname + location.search, url);
      if (isLocal(other.hostname) && isLocal(location.hostname)) other.hostname = location.hostname;
      return other.host === location.host ? null : [" ", h("a", { href: other.href }, name)];
    });
    const found = links.filter(Boolean);
    return found.length ? ["Go on at", found.flat()].flat() : [];
  }

  refresh() {
    this.view?.refresh?.();
    this.channels.load();
    this.loadSidebar();
    this.people.load();
  }

  outboxChanged(channel) {
    if (this.view?.channel === channel) this.view.changed?.();
  }

  stored(entry, message, copies) {
    const storedAt = Date.now();
    if (!entry.thread) this.unread.hearOfNewest(message.channel, message.id);
    if (this.view?.channel !== entry.channel) return;
    this.view.add({ ...message, copies, storedAt }, true);
    setTimeout(() => this.view?.changed?.(), 4_100);
  }

  // Reading

  async findNewest(channel) {
    const { status, body } = await this.history(channel, "limit=1");
    const id = status === 200 && body.messages[0]?.id;
    if (id) this.unread.hearOfNewest(channel, id);
    this.drawSidebar();
  }

  // A page of a channel, without the replies that only threads show.
  async history(channel, query) {
    const path = `/v1/channels/${encodeURIComponent(channel)}/messages?${query}`;
    if (!this.hasThreads) return this.server.read(path);
    const answer = await this.server.read(`${path}&replies=false`);
    if (answer.body?.code !== "upgrade_unfinished") return answer;
    this.hasThreads = false;
    return this.server.read(path);
  }

  draftChanged() {
    this.drawSidebar();
  }

  // Actions

  edit(entry) {
    const composer = (entry.thread ? this.view?.side : this.view)?.composer;
    composer?.set([typed(entry.text), composer.input.value].filter(Boolean).join("\n"));
  }

  // Retries a request while the cluster is unavailable. Returns null if no answer came.
  async insist(ask) {
    for (let tries = 0; ; tries += 1) {
      const answer = await ask().catch(() => null);
      if ((answer && answer.status < 500) || tries >= TRIES_MAX) return answer;
      await new Promise((wake) => setTimeout(wake, 1_000));
    }
  }

  async star(message, isOn) {
    const change = (is) => {
      const others = message.starred_by.filter((name) => name !== this.user);
      this.view?.change?.({ id: message.id, starred_by: is ? [...others, this.user].sort() : others });
    };
    change(isOn);
    const key = newKey();
    const answer = await this.insist(() => this.server.ask(isOn ? "PUT" : "DELETE", `/v1/messages/${message.id}/star`, { key }));
    if (answer?.status < 300) return;
    change(!isOn);
    this.notice(answer?.body?.detail ?? "The star was not stored: the gateway does not answer.");
  }

  // Shows what the user did to a message. An event of somebody else may have come before the answer, so the other fields stay.
  changed(message, fields) {
    this.view?.change?.(Object.fromEntries(["id", ...fields].map((name) => [name, message[name]])));
  }

  // Whether the user can change the text of a message.
  canEdit(message) {
    return this.hasEdits && message.user === this.user && !message.deleted_at;
  }

  canDelete(message) {
    return this.hasEdits && (message.user === this.user || this.isAdmin) && !message.deleted_at;
  }

  async remove(message) {
    if (!(await confirmed("Delete this message? Nobody can read it any more.", "Delete"))) return;
    const [key, fields] = [newKey(), ["text", "deleted_at"]];
    this.changed({ id: message.id, text: "", deleted_at: new Date().toISOString() }, fields);
    const answer = await this.insist(() => this.server.ask("DELETE", `/v1/messages/${message.id}`, { key }));
    if (answer?.status < 300) return this.changed(answer.body.message, fields);
    this.notice(sentence(answer?.body?.detail ?? "The message was not deleted: the gateway does not answer."));
    // The deletion may have happened without an answer, so the cluster decides.
    const now = await this.server.read(`/v1/messages/${message.id}`);
    if (now.status === 200) this.changed(now.body.message, fields);
  }

  async copyLink(message) {
    const link = new URL(`${channelPath(message.channel)}/${message.id}`, location.href).href;
    const copied = await navigator.clipboard?.writeText(link).then(() => true, () => false);
    this.notice(copied ? "Link copied" : link);
  }

  notice(text) {
    const element = h("div", { class: "notice", role: "status" }, text);
    document.body.append(element);
    setTimeout(() => element.remove(), 4_000);
  }

  key(event) {
    if (event.isComposing || !this.user) return;
    const isCommand = event.ctrlKey || event.metaKey;
    if (isCommand && event.key === "k") {
      event.preventDefault();
      if (!document.querySelector("dialog[open]")) openSwitcher(this);
    } else if (isCommand && event.key === "/") {
      event.preventDefault();
      openKeys();
    } else if (event.altKey && (event.key === "ArrowUp" || event.key === "ArrowDown")) {
      event.preventDefault();
      const isWanted = (name) => !event.shiftKey || name === this.view?.channel || this.unread.has(name);
      const names = this.channels.shown.filter(isWanted);
      const place = names.indexOf(this.view?.channel) + (event.key === "ArrowUp" ? -1 : 1);
      if (names.length) this.go(channelPath(names[(place + names.length) % names.length]));
    } else if (event.key === "Escape") {
      if (event.shiftKey) this.view?.markRead?.();
      else if (this.view?.side) this.openThread(null);
      else this.view?.composer?.input.focus();
    }
  }
}

new App();
