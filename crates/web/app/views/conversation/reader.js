// The reader of one list: where the list opens, which messages are drawn, when more are loaded, and the jumps.

import { signal } from "../../lib/signal.js";
import { isDirect } from "../../store/channels.js";
import { isGone, peekMessage, removals } from "../../store/messages.js";
import { route } from "../../store/router.js";
import { openTimeline, timelineOf } from "../../store/timelines.js";
import { NOTHING_READ } from "../../store/unread.js";
import { Anchor } from "./anchor.js";
import { Marker } from "./marker.js";
import { mentionsIn, screenFor, screenOf, Sight, textOf } from "./sight.js";
import { follow, FOLLOWED_MAX, widen } from "./span.js";
import { TabStop } from "./tab-stop.js";
import { isInFront, isWatching } from "./watching.js";
/** @import { Message } from "../../store/messages.js" */
/** @import { Span } from "./span.js" */

/** @typedef {"target" | "message" | "back" | "new" | "end"} Goal */

/** More messages load when less than this many screens remain. */
const SCREENS_AHEAD = 2;
const LOOK_EVERY_MS = 130;
/** The cluster's read position may arrive this long after the browser's, and the list then opens there. */
const OPENING_MS = 3_000;
/** After this time without the first unread message, the list shows the messages that the browser has. */
const TIMEOUT_MS = 500;

/** Where the user has left each list, for Back. @type {Map<string, Anchor["place"]>} */
const places = new Map();

export class Reader {
  /** The message that is being edited. */
  editing = signal(/** @type {string | null} */ (null));
  /** The number of arrivals when the reader left the end. Null at the end. */
  leftAt = signal(/** @type {number | null} */ (null));
  /** Changes when the list is to be drawn again. */
  revision = signal(0);
  /** What nobody sees at first, such as the toolbars, waits for the first paint. */
  isPainted = signal(false);
  /** @type {Anchor | undefined} */
  anchor;
  /** @type {TabStop | undefined} */
  #tabStop;
  /** Where the next drawing scrolls to. @type {Goal | null} */
  #goal = null;
  /** The message of the goal "message". */
  #messageId = "";
  /** The place of the goal "back". @type {Anchor["place"]} */
  #left;
  /** @type {Span | null} */
  #span = null;
  #drawn = { reachesStart: false, reachesEnd: false, isWhole: false, isFull: false };
  /** Counts the jumps, so that a slow one does not undo a later one. */
  #jumps = 0;
  #isLoading = true;
  /** Whether the reader has been above the end since the last jump. */
  #wasAway = false;
  #hasPainted = false;
  #openedAt = 0;
  #sight = new Sight();
  #frame = 0;
  #timer = 0;

  /** @param {string} channel @param {string | null} thread @param {string | null} target the message to open at */
  constructor(channel, thread, target, isMarked = true) {
    this.marked = isMarked ? target : null;
    this.place = { channel, thread: thread ?? undefined };
    this.target = target;
    this.timeline = timelineOf(channel, thread);
    this.marker = new Marker(this.timeline);
  }

  /** The list has got its element. Returns the function that ends this. @param {HTMLElement} scroller */
  attach(scroller) {
    const tabStop = this.#tabStop = new TabStop(/** @type {HTMLElement} */ (scroller.querySelector("[role=feed]")));
    return () => tabStop.close();
  }

  /** Begins to show the list in this scroller. Returns the function that ends it. @param {HTMLElement} scroller */
  open(scroller) {
    const anchor = this.anchor = new Anchor(scroller);
    this.#begin();
    const read = this.marker.begin();
    // A new member's first visit must not begin years back. The bar "Unread messages above" leads there.
    const readUpTo = read === NOTHING_READ && !isDirect(this.place.channel) ? null : read;
    const name = `${this.place.channel} ${this.place.thread} ${this.target}`;
    const left = this.#left = route.peek().how === "back" ? places.get(name) : undefined;
    const target = left?.id ?? this.target;
    const { isShown, loaded, close } = openTimeline(this.timeline, { target, readUpTo });
    const goal = left ? "back" : target ? "target" : "new";
    if (isShown) this.#aim(goal);
    // A second jump to the same place would draw twice as many rows before the first paint.
    if (isShown && !this.timeline.isBusy) this.#isLoading = false;
    else this.#jump(goal, loaded, true);
    const showKept = () => this.#isLoading && !this.#span && !target && this.#aim("end");
    const timeout = setTimeout(showKept, TIMEOUT_MS);
    const ended = new AbortController();
    const options = { signal: ended.signal, passive: true };
    const moved = () => {
      anchor.settle();
      this.#follow();
    };
    const sizes = new ResizeObserver(moved);
    for (const element of [scroller, ...scroller.children]) sizes.observe(element);
    scroller.addEventListener("scroll", () => {
      moved();
      if (!this.#wasAway || !anchor.isFollowing) return;
      this.#wasAway = false;
      this.#openedAt = -Infinity;
      this.marker.reachEnd();
    }, options);
    for (const type of ["wheel", "touchmove", "keydown", "pointerdown"]) {
      scroller.addEventListener(type, () => this.#openedAt = -Infinity, options);
    }
    for (const type of ["focus", "blur", "visibilitychange"]) addEventListener(type, () => this.#look(), options);
    return () => {
      places.set(name, anchor.place);
      this.anchor = undefined;
      clearTimeout(timeout);
      ended.abort();
      sizes.disconnect();
      close();
      this.#end();
    };
  }

  /** A kept list begins each visit like a new one. */
  #begin() {
    this.#span = null;
    this.#isLoading = true;
    this.#wasAway = this.#hasPainted = false;
    this.#openedAt = performance.now();
    this.#sight = new Sight();
    this.revision.value = this.revision.peek() + 1;
  }

  /** Forgets the visit. A further drawing has only the last screen of rows. */
  #end() {
    this.#jumps += 1;
    this.#span = this.#goal = null;
    this.#isLoading = false;
    this.editing.value = this.leftAt.value = null;
    this.marker = new Marker(this.timeline);
  }

  /** @param {Goal} goal */
  #aim(goal) {
    this.#goal = goal;
    this.revision.value = this.revision.peek() + 1;
  }

  /** @param {Goal} goal @param {Promise<void>} loaded */
  async #jump(goal, loaded, isOpening = false) {
    const jump = ++this.#jumps;
    this.#isLoading = true;
    await loaded;
    if (jump !== this.#jumps) return;
    this.#isLoading = false;
    // The user may have begun to read the kept messages while the fresh ones were loading.
    if (!isOpening || !this.#span || this.#openedAt > 0) this.#aim(goal);
  }

  toEnd() {
    this.#openedAt = -Infinity;
    const { timeline } = this;
    if (timeline.window.peek().isAtEnd) this.#aim("end");
    timeline.isFollowing = true;
    return this.#jump("end", timeline.window.peek().isAtEnd ? Promise.resolve() : timeline.loadNewest());
  }

  toUnread() {
    const read = this.marker.begin();
    const { ids, isAtStart, isAtEnd } = this.timeline.window.peek();
    const isLoaded = !read || ((isAtStart || ids[0] <= read) && (isAtEnd || read < ids[ids.length - 1]));
    this.marker.hasUnreadAbove.value = false;
    this.#jump("new", isLoaded ? Promise.resolve() : this.timeline.loadAround(read));
  }

  toTarget() {
    if (this.target) this.#jump("target", this.timeline.loadAround(this.target));
  }

  /** Scrolls to a message, such as the first one of a day. @param {string} id */
  toMessage(id) {
    this.#openedAt = -Infinity;
    this.#messageId = id;
    return this.#jump("message", this.timeline.loadAround(id));
  }

  /** The read position has changed. */
  hearOfPosition() {
    const isOpening = performance.now() - this.#openedAt < OPENING_MS && !this.target && !this.#left;
    if (isOpening && this.marker.position !== this.marker.known) this.toUnread();
    else if (this.#hasPainted) this.#look();
  }

  get #goalId() {
    if (this.#goal === "back") return this.#left?.id ?? null;
    return this.#goal === "target" ? this.target : this.#goal === "message" ? this.#messageId : null;
  }

  /** The messages of the next drawing. @param {string[]} ids */
  choose(ids) {
    const { isAtStart, isAtEnd, status } = this.timeline.window.value;
    this.revision.value;
    removals.value;
    this.anchor?.beforeDrawing();
    const isPlaced = status === "ready" && Boolean(this.#span || this.#goal || !this.#isLoading);
    // A link to a deleted message says what became of it.
    const hasRow = (/** @type {string} */ id) => !isGone(id) || id === this.target;
    const all = /** @type {Message[]} */ (isPlaced ? ids.filter(hasRow).map(peekMessage).filter(Boolean) : []);
    const last = all.at(-1)?.id ?? null;
    const isFollowing = this.#goal ? this.#goal === "end" : this.anchor?.isFollowing && isAtEnd;
    if (isFollowing && !this.#isLoading && !this.timeline.isStale && isWatching()) {
      this.marker.skipLine(this.#span?.last, last);
    }
    const wanted = this.#goal === "new" ? this.marker.firstNew() ?? last : this.#goalId;
    const { from, to } = isFollowing ? follow(all, this.#span) : widen(all, this.#span, wanted);
    this.#span = from < to ? { first: all[from].id, last: all[to - 1].id } : null;
    const [hasFirst, hasLast] = [isPlaced && from === 0, isPlaced && to === all.length];
    const isWhole = hasFirst && hasLast;
    const isFull = hasLast && to - from >= FOLLOWED_MAX;
    this.#drawn = { reachesStart: isAtStart && hasFirst, reachesEnd: isAtEnd && hasLast, isWhole, isFull };
    return { messages: all.slice(from, to), isPlaced, ...this.#drawn };
  }

  /** The document has the rows of `choose`. */
  drawn() {
    const { anchor } = this;
    if (!anchor) return;
    anchor.afterDrawing(this.#drawn.reachesEnd);
    this.#reachGoal(anchor);
    if (anchor.isFollowing) this.#tabStop?.offer(anchor.articles[anchor.articles.length - 1]);
    this.#follow();
  }

  /** @param {Anchor} anchor */
  #reachGoal(anchor) {
    // A hidden list cannot scroll. It keeps its goal until it is shown.
    if (!this.#goal || !anchor.scroller.clientHeight) return;
    const { scroller } = anchor;
    this.#wasAway = false;
    const line = this.#goal === "new" && scroller.querySelector("[data-testid=unread-line]");
    const row = line || this.rowOf(this.#goalId);
    // At the top, the bar "Unread messages above" would cover the start of an unread day.
    const isUnread = this.#goal === "message" && this.#messageId > (this.marker.known ?? this.#messageId);
    const height = this.#goal === "back" ? this.#left?.top : undefined;
    if (row) anchor.show(row, height ?? (this.#goal === "target" || isUnread ? "middle" : "top"));
    else anchor.toEnd();
    // Until the rows below are drawn, the list may be too short to scroll there.
    if (this.#drawn.isWhole || this.#goal === "end" || anchor.isFollowing || scroller.scrollTop < 0) this.#goal = null;
  }

  /** The row of a message, or the next one if it was deleted. @param {string | null} id @returns {HTMLElement | undefined} */
  rowOf(id) {
    return id ? [...this.anchor?.articles ?? []].find((row) => (row.dataset.id ?? "") >= id) : undefined;
  }

  #follow() {
    const { anchor, timeline } = this;
    if (!anchor) return;
    if (!this.#isLoading) timeline.isFollowing = anchor.isFollowing;
    const isAway = !anchor.isFollowing && this.#span;
    if (isAway && !this.#goal) this.#wasAway = true;
    this.leftAt.value = isAway ? this.leftAt.peek() ?? timeline.arrivals.peek() : null;
    const goOn = () => {
      this.#frame = 0;
      this.isPainted.value = this.#hasPainted = true;
      this.#grow();
      this.#look();
    };
    // The timeout lets the browser paint first. A new list also leaves it a frame for the input that has waited.
    const afterPaint = () => requestAnimationFrame(() => setTimeout(goOn));
    this.#frame ||= this.#hasPainted ? afterPaint() : requestAnimationFrame(afterPaint);
  }

  #grow() {
    const { anchor, timeline } = this;
    const { isAtStart, isAtEnd, status } = timeline.window.peek();
    if (!anchor?.scroller.clientHeight || status !== "ready") return;
    const isEnough = this.#drawn.isWhole || (this.#drawn.isFull && anchor.isFollowing);
    if (this.#goal || (this.#span && !isEnough)) return void (this.revision.value += 1);
    if (this.#isLoading) return;
    const { above, below } = anchor.room();
    if (above < SCREENS_AHEAD && !isAtStart) timeline.loadOlder();
    else if (below < SCREENS_AHEAD && !isAtEnd) timeline.loadNewer();
  }

  #look() {
    clearTimeout(this.#timer);
    if (!this.anchor) return;
    const rows = this.anchor.visible();
    this.#tabStop?.offer(rows.at(-1));
    const { scroller } = this.anchor;
    const screen = screenOf(scroller);
    const readable = rows.filter((row) =>
      this.#sight.shows(row, textOf(row), screenFor(row, scroller, screen), mentionsIn(row))
    );
    const isWaiting = this.marker.look(readable.flatMap((row) => row.dataset.id ?? []));
    if (isWaiting || !isWatching()) this.#lookSoon();
  }

  /** Waits until the user is back. A window that is not in front has an event for that. */
  #lookSoon() {
    if (!this.anchor || !isInFront()) return;
    this.#timer = setTimeout(() => isWatching() ? this.#look() : this.#lookSoon(), LOOK_EVERY_MS);
  }
}
