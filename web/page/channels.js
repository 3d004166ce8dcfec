// The channels and direct conversations, their titles, and the user's memberships.
//
// A closed cluster keeps the joined ones, so every browser of a user shows the same. In an open cluster, anybody could use the same name. So the
// browser keeps them there.

import { read, write } from "./keep.js";

const PLAIN = { title: null, topic: null, archived: false, retention_days: null };

export const isPrivate = (name) => /^[GD][A-Z2-7]{20}$/.test(name);
export const isDirect = (name) => isPrivate(name) && name.startsWith("D");
export const path = (name) => `/v1/channels/${encodeURIComponent(name)}`;

export class Channels {
  constructor(app) {
    Object.assign(this, { app, known: new Map(), joined: new Set(), shown: [], isShared: app.isClosed && app.hasAccount });
    this.key = `joined:${app.user}`;
    if (!this.isShared) this.joined = new Set(read(this.key, []));
  }

  get(name) {
    return this.known.get(name) ?? { name, ...PLAIN };
  }

  // Answers leave out a title and a topic that do not exist.
  learn(channel) {
    this.known.set(channel.name, { ...this.known.get(channel.name), ...PLAIN, ...channel });
  }

  add(name) {
    if (!isPrivate(name) && !this.known.has(name)) this.learn({ name });
  }

  // The public channels in which people can write.
  get open() {
    return [...this.known.values()].filter((one) => !isPrivate(one.name) && !one.archived).map(({ name }) => name);
  }

  // A channel's title, and its name in the API if that differs.
  title(name) {
    const { title, members = [] } = this.get(name);
    if (isPrivate(name) && !isDirect(name)) return { sign: "# ", name: title ?? name, note: "private" };
    if (!isPrivate(name)) return { sign: "# ", name: title ?? name, address: title ? name : null };
    const others = members.filter((member) => member !== this.app.user);
    const shown = (others.length ? others : [this.app.user]).map((member) => this.app.people.name(member)).join(", ");
    const handles = others.join(", ");
    return { sign: "@ ", name: shown, address: handles && handles !== shown ? handles : null };
  }

  matches(name, typed) {
    const { name: title, address } = this.title(name);
    return `${title}\n${address ?? ""}`.toLowerCase().includes(typed.toLowerCase());
  }

  // Sorts the sidebar by name, with direct conversations first. New messages never change the order.
  arrange() {
    const isShown = (name) => !this.get(name).archived && (!isPrivate(name) || this.known.has(name));
    const labels = new Map([...this.joined].filter(isShown).map((name) => [name, this.title(name).name]));
    const order = (a, b) => isDirect(b) - isDirect(a) || labels.get(a).localeCompare(labels.get(b));
    this.shown = [...labels.keys()].sort(order);
    this.app.channelsChanged();
  }

  // Loads all public channels.
  async load() {
    const found = [];
    for (let cursor = ""; cursor !== null; ) {
      const { status, body } = await this.app.server.read(`/v1/channels?limit=1000${cursor && `&cursor=${cursor}`}`);
      if (status !== 200) return found; // Keep the known channels.
      found.push(...body.channels);
      cursor = body.next;
    }
    for (const name of this.known.keys()) if (!isPrivate(name)) this.known.delete(name);
    found.forEach((channel) => this.learn(channel));
    this.arrange();
    return found.map(({ name }) => this.get(name));
  }

  // Loads one channel again.
  async reload(name) {
    const { status, body } = await this.app.server.read(path(name));
    if (status !== 200) return;
    this.learn(body.channel);
    this.arrange();
  }

  // Loads the joined channels of a closed cluster. A burst of events causes only one more request.
  loadJoined() {
    if (!this.isShared) return this.arrange();
    if (!this.loading) return (this.loading = this.readJoined().finally(() => (this.loading = null)));
    this.next ??= this.loading.then(() => {
      this.next = null;
      return this.loadJoined();
    });
    return this.next;
  }

  async readJoined() {
    const { status, body } = await this.app.server.readOverHttp("/v1/me");
    if (status !== 200) return;
    this.joined = new Set(body.conversations.map(({ name }) => name));
    for (const name of this.known.keys()) if (isPrivate(name) && !this.joined.has(name)) this.known.delete(name);
    for (const { newest, read: upTo, mentions, ...conversation } of body.conversations) {
      this.learn(conversation);
      this.app.unread.learn({ name: conversation.name, newest, read: upTo, mentions });
    }
    this.arrange();
    this.joinEarlier();
  }

  // Joins the channels that the browser kept until the cluster was closed.
  async joinEarlier() {
    if (this.isJoining) return;
    this.isJoining = true;
    for (const name of read(this.key, [])) await this.join(name);
    write(this.key, undefined);
    this.isJoining = false;
  }

  keep() {
    if (!this.isShared) write(this.key, [...this.joined].sort());
    this.arrange();
  }

  async join(name) {
    if (this.joined.has(name) || isPrivate(name)) return;
    this.joined.add(name);
    this.keep();
    if (!this.isShared) return;
    const body = { handle: this.app.user };
    const answer = await this.app.insist(() => this.app.server.askOverHttp("POST", `${path(name)}/members`, { body }));
    if (!(answer?.status < 300)) this.forget(name);
  }

  // Returns the answer. An open cluster is not asked.
  async leave(name) {
    const query = `?user=${encodeURIComponent(this.app.user)}`;
    const answer = this.isShared ? await this.app.server.askOverHttp("DELETE", `${path(name)}/members${query}`).catch(() => null) : { status: 200 };
    if (answer?.status < 300) this.forget(name);
    return answer;
  }

  forget(name) {
    this.joined.delete(name);
    if (isPrivate(name)) this.known.delete(name);
    this.keep();
  }

  async hear({ type, channel, member }) {
    const { name } = channel;
    if (type === "channel_created") this.learn(channel);
    else if (type === "channel_removed") this.known.delete(name);
    else if (type === "channel_changed" && isPrivate(name)) this.reload(name);
    else if (type === "channel_changed") {
      this.learn(channel);
      this.arrange();
    }
    else if (type === "conversation_opened") this.loadJoined();
    // A list that is on its way may be older than this event, even if the sidebar agrees with the event now.
    else if (this.isShared && member === this.app.user && (this.loading || this.joined.has(name) !== (type === "member_added"))) {
      await this.loadJoined();
      if (isPrivate(name) && !this.joined.has(name) && this.app.view?.channel === name) this.app.missing();
    }
  }
}
