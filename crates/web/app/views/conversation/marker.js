// The read position of an open conversation or thread, and its line "New". A visitor who has not joined has neither.

import { plural } from "../../lib/language.js";
import { signal } from "../../lib/signal.js";
import {
  markDone,
  markThreadRead,
  mayBeCut,
  newItems,
  setThreadPosition,
  skipUnread,
  undoDone,
} from "../../store/inbox.js";
import { isJoined } from "../../store/joined.js";
import { mentionsMe } from "../../store/mentions.js";
import { heldMessage, isGone, peekMessage } from "../../store/messages.js";
import { isOwnWriting } from "../../store/session.js";
import { isGrowing } from "../../store/streams.js";
import { newRepliesAfter, visitedFrom } from "../../store/thread-reads.js";
import {
  hasUnread,
  justBefore,
  markRead,
  markUnread,
  NOTHING_READ,
  passUnshown,
  readUpTo,
  unread,
} from "../../store/unread.js";
import { Seen } from "./seen.js";
import { isWatching } from "./watching.js";
/** @import { Timeline } from "../../store/timeline.js" */

/** Own and deleted messages are never new. @param {string} id */
const isOld = (id) => isOwnWriting(peekMessage(id)) || isGone(id);

export class Marker {
  /** The line stands behind this id, until the user leaves. */
  newFrom = signal(/** @type {string | null} */ (null));
  hasUnreadAbove = signal(false);
  /** The ids at the edges of the screen. */
  firstVisible = signal("");
  lastVisible = signal("");
  /** @type {string[]} */
  visible = [];
  /** The position that this view has seen or set last. @type {string | null} */
  known = null;
  /** After "Mark as unread", reading goes on only at the next visit. */
  #isHeld = false;
  #seen = new Seen();
  #reported = "";
  /** The items whose "done" is under way, or was refused. @type {Set<string>} */
  #marked = new Set();

  /** @param {Timeline} timeline */
  constructor(timeline) {
    this.timeline = timeline;
    this.key = timeline.channel;
  }

  get isKept() {
    return !this.timeline.thread && isJoined(this.key);
  }

  /** The new items that this list can show. */
  get items() {
    const { thread } = this.timeline;
    return newItems.value.filter((one) => thread ? [one.thread, one.id].includes(thread) : one.channel === this.key);
  }

  /** A thread is read up to its oldest new reply. If the inbox lists only the newer ones, reading begins at the start. */
  get position() {
    if (!this.timeline.thread) return this.isKept ? readUpTo(this.key) : null;
    const replies = this.items.filter(({ thread, edited }) => thread && !edited);
    if (!replies.length) return null;
    return mayBeCut(({ thread }) => thread === this.timeline.thread)
      ? NOTHING_READ
      : justBefore(replies[replies.length - 1].id);
  }

  /** Puts the line at the read position, and gives that. */
  begin() {
    if (this.isKept) visitedFrom.set(this.key, readUpTo(this.key));
    return this.newFrom.value = this.known = this.position;
  }

  /** The message before which the line stands. */
  firstNew() {
    const from = this.newFrom.value;
    const { ids, isAtStart } = this.timeline.window.peek();
    return from && (isAtStart || ids[0] <= from) ? ids.find((id) => id > from && !isOld(id)) : undefined;
  }

  /**
   * The new messages behind a position. The window may lack some, and the words then say "100+".
   * @param {string | null} from @param {(id: string) => boolean} counts
   */
  countFrom(from, counts = () => true) {
    const { ids, isAtStart, isAtEnd } = this.timeline.window.value;
    const count = ids.filter((id) => id > (from ?? id) && !isOld(id) && counts(id)).length;
    const isAll = isAtEnd && (isAtStart || ids[0] <= (from ?? ""));
    const words = isAll
      ? plural(count, "{count} new message", "{count} new messages")
      : plural(count, "{count}+ new messages", "{count}+ new messages", { count });
    return { count, words };
  }

  /** The read position stops at a gap. The messages that the user has seen behind the gap are not missed. */
  countMissed() {
    const { position, firstVisible: { value: first } } = this;
    const missed = this.countFrom(position, (id) => id < first && !this.#seen.has(id));
    // The gap may lie before the window.
    return missed.count ? missed : this.countFrom(position);
  }

  /** The user has scrolled to the end. That reads all up to the first item of the inbox that was not seen. */
  reachEnd() {
    if (this.isKept && !this.#isHeld && !this.timeline.isStale && isWatching()) skipUnread(this.key, true);
  }

  /** Messages that arrive before the user's eyes get no line. @param {string | undefined} shown @param {string | null} newest */
  skipLine(shown, newest) {
    const from = this.newFrom.peek();
    const hasLine = from &&
      this.timeline.window.peek().ids.some((id) => id > from && id <= (shown ?? "") && !isOld(id));
    if (newest && this.isKept && !this.#isHeld && !hasLine) this.newFrom.value = newest;
  }

  /**
   * @param {string[]} visible the messages whose text is on the screen
   * @returns {boolean} whether to look again soon
   */
  look(visible) {
    this.visible = visible;
    if (visible.length) [this.firstVisible.value, this.lastVisible.value] = [visible[0], visible[visible.length - 1]];
    if (this.#isHeld) return false;
    // A user who leaves before the end of a reply must find it unread.
    const last = this.timeline.window.peek().ids.findLast((id) => !isOld(id)) ?? "";
    const whole = visible.filter((id) => id !== last || !isGrowing(peekMessage(id)));
    const isWaiting = this.#seen.look(isWatching() ? whole : [], performance.now());
    if (this.isKept) this.#readConversation(visible, isWaiting);
    else this.#readThread();
    if (this.timeline.isStale) return isWaiting;
    // No position covers an edit, a channel that the user has not joined, or a message behind a gap.
    const seen = this.items.map(({ id }) => id).filter((id) => this.#seen.due.includes(id) && !this.#marked.has(id));
    seen.forEach((id) => this.#marked.add(id));
    if (seen.length) markDone(seen).then((isStored) => isStored && seen.forEach((id) => this.#marked.delete(id)));
    return isWaiting || whole.length < visible.length;
  }

  /** The next position. A stale window may lack messages between those that it has. @param {string} position */
  #advance(position) {
    const { window, isStale, completeTo } = this.timeline;
    const { ids, isAtStart } = window.peek();
    return !isStale && this.#seen.advance({ ids: ids.filter((id) => id <= completeTo), isAtStart }, position, isOld);
  }

  /** The position in a thread that the user does not follow, if it has new replies. */
  get unfollowedPosition() {
    const first = this.timeline.thread && heldMessage(this.timeline.thread);
    return first ? newRepliesAfter(first) : null;
  }

  #readThread() {
    const { timeline: { thread }, position } = this;
    const from = position ?? this.unfollowedPosition;
    const next = thread && from && this.#advance(from);
    // A refused write brings the items back, and must not be repeated without end.
    if (next && next !== this.#reported) (position ? markThreadRead : setThreadPosition)(thread, this.#reported = next);
    this.known = this.position;
  }

  /** @param {string[]} visible @param {boolean} isWaiting */
  #readConversation(visible, isWaiting) {
    const window = this.timeline.window.peek();
    const next = this.#advance(readUpTo(this.key));
    if (next) markRead(this.key, next);
    // The newest message of the conversation may be one that the list does not show.
    const last = window.ids.findLast((id) => !isGone(id));
    const isAllSeen = window.isAtEnd && isWatching() && !isWaiting && (!last || visible.includes(last));
    const newest = unread.peek(this.key)?.newest ?? "";
    if (
      isAllSeen && hasUnread(this.key) && readUpTo(this.key) >= (window.ids.at(-1) ?? "") && newest !== this.#reported
    ) {
      passUnshown(this.key, this.#reported = newest);
    }
    const read = this.known = this.position;
    const isSkipped = (/** @type {string} */ id) => id > (read ?? id) && id < visible[0] && !isOld(id);
    if (!isWaiting) this.hasUnreadAbove.value = window.ids.some(isSkipped);
  }

  hold() {
    this.#isHeld = true;
    this.hasUnreadAbove.value = false;
    this.#seen.forget();
  }

  /** @param {string} id the first message that is to be unread */
  async markUnread(id) {
    if (this.timeline.thread) return (await import("./unread-reply.js")).markReplyUnread(id, this);
    const { ids } = this.timeline.window.peek();
    this.hold();
    const later = ids.filter((other) => other >= id && !isOld(other)).flatMap((other) => peekMessage(other) ?? []);
    markUnread(this.key, ids[ids.indexOf(id) - 1] ?? NOTHING_READ, later.filter(mentionsMe).length);
    undoDone(id);
    this.begin();
  }

  /** The user has marked all as read. See `channels/mark-read.js`. */
  release() {
    this.#isHeld = false;
    this.newFrom.value = null;
    this.hasUnreadAbove.value = false;
    this.known = this.position;
  }
}
