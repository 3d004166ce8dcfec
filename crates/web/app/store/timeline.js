// A window over the messages of a conversation, or over the replies of a thread. It has no gap and no double:
// - Reads run one after the other, so a page always joins the edge for which it was asked.
// - A new message is added only inside the window, or at an edge that is the conversation's own.
// - Messages that arrive during a read are added again after it, because its response may be older.
//
// A message that changes during a read is read again. After a `reset`, the window is stale, and takes no events until
// it has been read again.

import { signal } from "../lib/signal.js";
import { isGone, isInChannel, learnPosted, peekMessage, readPage, reread } from "./messages.js";
/** @import { Message, MessagePage } from "../api/types.js" */

const PAGE = 100;
export const WINDOW_MAX = 400;

/**
 * @typedef {object} Window
 * @property {string[]} ids The oldest first.
 * @property {boolean} isAtStart
 * @property {boolean} isAtEnd
 * @property {"loading" | "ready" | "missing"} status
 */

/** @type {Window} */
const EMPTY = { ids: [], isAtStart: false, isAtEnd: false, status: "loading" };

/** The id that is one microsecond later, or earlier. @param {string} id @param {bigint} step */
const beside = (id, step) => String(BigInt(id.replace(".", "")) + step).padStart(16, "0").replace(/\d{6}$/, ".$&");

/** @param {Window} window @param {string} id */
function withId(window, id) {
  const { ids, isAtStart, isAtEnd } = window;
  const isInside = (isAtStart || id > ids[0] || (isAtEnd && !ids.length)) && (isAtEnd || id < ids[ids.length - 1]);
  return isInside && !ids.includes(id) ? { ...window, ids: [...ids, id].sort() } : window;
}

/** @param {Window} window @param {boolean} keepsNewest @param {number} max @returns {Window} */
function trimmed(window, keepsNewest, max = WINDOW_MAX) {
  if (window.ids.length <= max) return window;
  // A window full of deleted messages would fill no screen, and its reader would load both ends in turn.
  max += window.ids.filter(isGone).length;
  if (window.ids.length <= max) return window;
  if (keepsNewest) return { ...window, ids: window.ids.slice(-max), isAtStart: false };
  return { ...window, ids: window.ids.slice(0, max), isAtEnd: false };
}

export class Timeline {
  window = signal(EMPTY);
  /** Counts the new messages of other people, also those that the window did not take. */
  arrivals = signal(0);
  /** The view sets this while its reader is at the end. A full window then drops old messages, else new ones. */
  isFollowing = true;
  /** Events may be missing, so the window takes none until it is read again. */
  isStale = false;
  /** No message is missing up to this id. The response to the user's own post can overtake the events before it. */
  completeTo = "";
  /** The number of views that show it. */
  views = 0;
  /** It was fetched ahead, and has not been opened since. */
  isAhead = false;
  /** The read of `loadAhead`, while it runs. @type {Promise<void> | null} */
  readAhead = null;
  /** The messages that arrive during a read. @type {Message[] | null} */
  #heard = null;
  /** @type {Map<string, Promise<void>>} */
  #waiting = new Map();
  #queue = Promise.resolve();
  #resets = 0;

  /** @param {string} channel @param {string | null} thread */
  constructor(channel, thread) {
    this.channel = channel;
    this.thread = thread;
  }

  get isBusy() {
    return this.#waiting.size > 0;
  }

  /** Whether a stored or a pending message belongs here. @param {Pick<Message, "channel" | "thread" | "broadcast">} message */
  shows(message) {
    return message.channel === this.channel && (this.thread ? message.thread === this.thread : isInChannel(message));
  }

  /** Loads the newest messages. If they do not reach back to `readUpTo`, it loads those around it. @param {string | null} [readUpTo] */
  loadNewest(readUpTo) {
    return this.#run(`newest:${readUpTo}`, true, async () => {
      const window = await this.#newest(PAGE);
      return readUpTo && !window.isAtStart && window.ids[0] > readUpTo ? this.#around(readUpTo) : window;
    });
  }

  /** Takes the newest messages from one read. A failure changes nothing. @param {() => Promise<MessagePage>} [read] */
  async loadAhead(read = () => readPage(this.channel, this.thread, { order: "desc", limit: PAGE })) {
    await (this.readAhead = this.#run("ahead", true, async () => {
      const page = await read().catch(() => null);
      if (!page || (page.has_more && !page.messages.length)) return null;
      return {
        ids: page.messages.map(({ id }) => id).sort(),
        isAtStart: !page.has_more,
        isAtEnd: true,
        status: "ready",
      };
    }));
    this.readAhead = null;
  }

  /** Loads this message and its neighbours. The id need not be that of a message. @param {string} id */
  loadAround(id) {
    return this.#run(`around:${id}`, true, () => this.#around(id));
  }

  loadOlder() {
    return this.#extend(false);
  }

  loadNewer() {
    return this.#extend(true);
  }

  /** Reads the window again, from the same first message unless the reader follows the end. */
  refresh() {
    return this.#run("refresh", true, async () => {
      const { ids, isAtStart, isAtEnd, status } = this.window.peek();
      if (status === "ready" && !this.isStale) return null;
      if (!ids.length || (isAtEnd && this.isFollowing)) return this.#newest(Math.max(PAGE, ids.length));
      const page = await this.#read({ order: "asc", after: isAtStart ? undefined : beside(ids[0], -1n) }, WINDOW_MAX);
      return { ids: page.ids, isAtStart, isAtEnd: page.isLast, status: "ready" };
    });
  }

  /** Events may have been missed. */
  reset() {
    this.#resets += 1;
    this.isStale = true;
    if (this.views) this.refresh();
  }

  /** A new message. The response to the user's own post is shown also in a stale window. @param {Message} message */
  add(message, isResponse = false) {
    if (!this.shows(message)) return;
    this.#heard?.push(message);
    if (!isResponse) this.#extendTo(message.id);
    if (this.isStale && !isResponse) return;
    const window = withId(this.window.peek(), message.id);
    this.window.value = trimmed(window, window.isAtEnd && this.isFollowing, this.views ? WINDOW_MAX : PAGE);
  }

  #extendTo(id = "") {
    if (id > this.completeTo) this.completeTo = id;
  }

  /** Nobody looks at it any more. It keeps its newest page, for a quick return. */
  rest() {
    const window = this.window.peek();
    this.isFollowing = true;
    this.window.value = window.isAtEnd && window.status === "ready" ? trimmed(window, true, PAGE) : EMPTY;
  }

  /** Reads `count` messages. A short or empty page is not the end. @param {Record<string, string | undefined>} query */
  async #read(query, count = PAGE) {
    /** @type {string[]} */
    const ids = [];
    /** @type {string | undefined} */
    let cursor;
    for (;;) {
      const page = await readPage(this.channel, this.thread, { ...query, limit: count - ids.length, cursor });
      ids.push(...page.messages.map(({ id }) => id));
      cursor = page.next ?? undefined;
      if (!page.has_more || !cursor || ids.length >= count) return { ids: ids.sort(), isLast: !page.has_more };
    }
  }

  /** @param {number} count @returns {Promise<Window>} */
  async #newest(count) {
    const { ids, isLast } = await this.#read({ order: "desc" }, count);
    return { ids, isAtStart: isLast, isAtEnd: true, status: "ready" };
  }

  /** `before` and `after` both leave out their own id. @param {string} id @returns {Promise<Window>} */
  async #around(id) {
    const [older, newer] = await Promise.all([
      this.#read({ order: "desc", before: beside(id, 1n) }),
      this.#read({ order: "asc", after: id }),
    ]);
    return { ids: [...older.ids, ...newer.ids], isAtStart: older.isLast, isAtEnd: newer.isLast, status: "ready" };
  }

  /** @param {boolean} isNewer */
  #extend(isNewer) {
    return this.#run(`extend:${isNewer}`, false, async () => {
      const edge = () => this.window.peek().ids.at(isNewer ? -1 : 0);
      const from = edge();
      if (!from || this.window.peek()[isNewer ? "isAtEnd" : "isAtStart"]) return null;
      const page = await this.#read(isNewer ? { order: "asc", after: from } : { order: "desc", before: from });
      // New messages may have pushed the edge out of a full window.
      if (edge() !== from) return null;
      this.#extendTo(page.ids.at(-1));
      const window = this.window.peek();
      const ids = isNewer ? [...window.ids, ...page.ids] : [...page.ids, ...window.ids];
      return trimmed({ ...window, ids, [isNewer ? "isAtEnd" : "isAtStart"]: page.isLast }, isNewer);
    });
  }

  /**
   * Queues a read, unless the same one waits or runs. It never rejects.
   * @param {string} name @param {boolean} isWhole whether it replaces the window @param {() => Promise<Window | null>} read
   */
  #run(name, isWhole, read) {
    // A read from before a reset leaves the window stale.
    if (isWhole) name += ` ${this.#resets}`;
    const same = this.#waiting.get(name);
    if (same) return same;
    const run = this.#queue.then(async () => {
      const resets = this.#resets;
      const heard = this.#heard = /** @type {Message[]} */ ([]);
      if (isWhole && this.thread) reread(this.thread);
      const next = await read().catch(() => /** @type {Window} */ ({ ...EMPTY, status: "missing" }));
      this.#heard = null;
      this.#waiting.delete(name);
      if (!next) return;
      if (isWhole) this.#extendTo(next.ids.at(-1));
      if (isWhole) this.isStale = resets !== this.#resets;
      const late = this.isStale ? [] : heard;
      for (const message of late) if (!peekMessage(message.id)) learnPosted(message);
      const window = late.map(({ id }) => id).reduce(withId, next);
      this.window.value = trimmed(window, window.isAtEnd && this.isFollowing);
    });
    this.#waiting.set(name, run);
    return this.#queue = run;
  }
}
