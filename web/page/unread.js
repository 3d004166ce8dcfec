// Unread messages: how far each conversation is read, its newest message, and how many later ones mention the user.
//
// A closed cluster keeps the positions, so every browser of a user shows the same. It gets them with a delay, so this browser keeps them, too.

import { isDirect, path } from "./channels.js";
import { read, write } from "./keep.js";
import { slackName } from "./text.js";

const TELL_AFTER_MS = 1_000;
// The time for which the cluster's read position may lag behind this browser's.
const DELAY_MS = 20_000;
// An id before all others.
export const NOTHING_READ = "0000000000.000000";

/**
 * A table by channel. It has no prototype, because a channel may have the name `constructor`.
 * @param {...object} parts
 * @returns {object}
 */
const table = (...parts) => Object.assign(Object.create(null), ...parts);

// Whether a text has the sign @ and the user's handle, and not within a word.
export function mentions(text, user) {
  const name = user.replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&");
  const plain = text.replace(/<@(U[A-Z0-9]+)(?:\|[^<>]*)?>/g, (_, id) => ` @${slackName(id)} `);
  return new RegExp(`(?<![\\p{L}\\p{N}])@${name}(?![.-]*[a-z0-9_])`, "iu").test(plain);
}

export class Unread {
  constructor(app) {
    this.app = app;
    this.key = `read:${app.user}`;
    this.reads = table(read(this.key, {}));
    this.newest = table();
    this.counts = table();
    this.movedAt = table();
    this.waiting = new Set();
    // Without this, other browsers would never hear of the positions that still wait.
    addEventListener("pagehide", () => this.waiting.forEach((channel) => fetch(this.address(channel), { method: "PUT", keepalive: true }).catch(() => null)));
  }

  // Without a position, all of a direct conversation is new. The history of a channel is not.
  upTo(channel) {
    return this.reads[channel] ?? (isDirect(channel) ? NOTHING_READ : null);
  }

  has(channel) {
    return Boolean(this.newest[channel] && this.newest[channel] > (this.reads[channel] ?? ""));
  }

  mentions(channel) {
    return this.counts[channel] ?? 0;
  }

  get total() {
    return Object.values(this.counts).reduce((sum, count) => sum + count, 0);
  }

  hearOfNewest(channel, id) {
    if (!(this.newest[channel] > id)) this.newest[channel] = id;
  }

  // Somebody else posted a message.
  hear({ channel, text }) {
    if (mentions(text, this.app.user)) this.counts[channel] = this.mentions(channel) + 1;
  }

  // The user has seen everything up to this message.
  set(channel, id) {
    if (!(this.reads[channel] >= id)) this.move(channel, id);
    if (this.mentions(channel) && !this.has(channel)) this.clearMentions(channel);
  }

  // Sets the read position, which may move back.
  move(channel, id) {
    this.put(channel, id);
    this.movedAt[channel] = Date.now();
    this.tell(channel);
  }

  all(channel) {
    if (this.newest[channel]) this.set(channel, this.newest[channel]);
  }

  put(channel, id) {
    this.reads = table(this.reads, read(this.key, {}), { [channel]: id });
    write(this.key, this.reads);
    this.app.drawSidebar();
  }

  address(channel) {
    return `${path(channel)}/read?id=${this.reads[channel]}`;
  }

  tell(channel) {
    if (!this.app.channels.isShared || this.waiting.has(channel)) return;
    this.waiting.add(channel);
    setTimeout(() => {
      this.waiting.delete(channel);
      this.app.server.ask("PUT", this.address(channel)).catch(() => null);
    }, TELL_AFTER_MS);
  }

  // A mention may be in a reply that only its thread shows. It is newer then than all that the channel shows.
  async clearMentions(channel) {
    this.counts[channel] = 0;
    this.app.drawSidebar();
    const { status, body } = await this.app.server.read(`${path(channel)}/messages?limit=1`);
    const last = status === 200 && body.messages[0];
    if (last?.thread && !last.broadcast && last.id > this.reads[channel]) this.move(channel, last.id);
  }

  // The state of a conversation in the cluster, when the page is opened. The later read position counts: that of the browser, or that of the cluster.
  learn({ name, newest, read: known, mentions: count }) {
    const own = this.reads[name];
    if (newest) this.hearOfNewest(name, newest);
    if (known && !(own > known)) this.put(name, known);
    else if (own && !known) this.tell(name);
    this.counts[name] = own > (known ?? "") && !this.has(name) ? 0 : (count ?? 0);
  }

  // Another browser of the user has read a conversation.
  hearOfRead(channel, id) {
    if (Date.now() - (this.movedAt[channel] ?? 0) < DELAY_MS) return;
    this.put(channel, id);
    if (!this.has(channel)) this.counts[channel] = 0;
  }
}
