// The read positions of a cluster with accounts. A conversation has the stored position, and at most one unconfirmed move.
// Of two stored positions the higher revision wins; only a whole response can lower it, as after a restore.
// A move back is sent until it is confirmed. A move forward is dropped where it could undo another device's move.
// Tabs show each other's moves, and the tab that has made one sends it. No clock decides which position is true.
//
// Moves are sent together after 1 s, at least 10 s after the last response, and at once when the tab is hidden. The
// cluster stores moves in the order of their arrival, so a move forward that is already in flight can replace another
// device's "Mark as unread".

import { backoffMs, staysQueued } from "../api/retry.js";
/** @import { ApiResponse } from "../api/client.js" */

/** "" stands for no position, and for no revision. @typedef {{ read: string, revision: string }} Stored */
/**
 * `base` is the position on which the move was made. `backFrom` is the highest one that the user has taken back.
 * @typedef {{ id: string, base: Stored, backFrom: string }} Move
 */
/** `serial` counts the moves of all tabs. @typedef {{ stored?: Stored, move?: Move, serial: number }} Kept */
/**
 * A doubtful move waits for a response whose request left after `doubtedAt`.
 * `hasOverlap`: the last request left before an earlier one was answered, so either may be stored last.
 * @typedef {Kept & {
 *   key: string, state?: "waiting" | "sent" | "doubtful" | "foreign", heardAt: number, doubtedAt: number,
 *   requests: number, hasOverlap?: boolean,
 * }} Entry
 */
/** @typedef {{ read?: string | null, read_revision?: string | null }} Reported */
/**
 * `put` gives null for no response. `refresh` must lead to a call of `expect`.
 * @typedef {{
 *   put: (path: "/v1/me/read", body: unknown, isLeaving: boolean) => Promise<ApiResponse | null>,
 *   refresh: () => unknown,
 *   load: () => Record<string, Kept>, save: (all: Record<string, Kept>) => void,
 *   show: (key: string, id: string) => void, onStored: (key: string, mayBeBack: boolean) => void,
 * }} Surroundings
 */
/** @typedef {{ entry: Entry, move: Move }} Sent */

const SEND_AFTER_MS = 1_000;
/** A save writes all positions, so a burst of events shares one. */
const SAVE_AFTER_MS = 100;
/** The gateway's pause after a write. */
const PAUSE_MS = 10_000;
/** A tab that still lives has had its move confirmed by then. */
const TAKE_OVER_MS = 60_000;
/** A request that outlives its page has at most 64 KiB. */
const MOVES_MAX = 500;
const NONE = { read: "", revision: "" };

/** @param {Reported} reported */
const storedOf = ({ read, read_revision }) => ({ read: read ?? "", revision: read_revision ?? "" });
/** @param {Move} move */
const isBack = ({ id, backFrom }) => id < backFrom;
/** @param {Entry} entry */
const shown = ({ stored = NONE, move }) => move && (isBack(move) || move.id > stored.read) ? move.id : stored.read;

export class Positions {
  /** @type {Map<string, Entry>} */
  #entries = new Map();
  /** Counts the calls of `expect`, and so orders events and requests. */
  #asked = 0;
  #requests = 0;
  #failures = 0;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #saveTimer;

  /** @param {Surroundings} page */
  constructor(page) {
    this.page = page;
  }

  /** @param {Record<string, string>} own positions that only the browser had. They count where the cluster has none. */
  start(own) {
    const moves = Object.entries(own).map(([key, id]) => [key, { serial: 1, move: { id, base: NONE, backFrom: "" } }]);
    for (const [key, kept] of Object.entries({ ...Object.fromEntries(moves), ...this.page.load() })) {
      const entry = Object.assign(this.#entry(key), kept);
      this.#doubt(entry);
      this.#settle(entry);
    }
    this.#save();
  }

  /** @param {string} key @param {string} id */
  move(key, id) {
    this.followTabs();
    const entry = this.#entry(key);
    const from = shown(entry);
    if (id === from) return;

    const earlier = entry.move?.backFrom ?? "";
    entry.move = { id, base: entry.stored ?? NONE, backFrom: id < from && from > earlier ? from : earlier };
    entry.serial += 1;
    entry.state = "waiting";
    this.#settle(entry);
    this.#save();
  }

  /** Takes the position of an event. @param {string} key @param {Reported} reported */
  hear(key, reported) {
    const entry = this.#entry(key);
    const { move } = entry;
    this.#hear(entry, storedOf(reported));

    // A dropped move must not return with a reload.
    if (entry.move !== move) this.#saveHeard();
    else this.#saveTimer ??= setTimeout(() => this.#saveHeard(), SAVE_AFTER_MS);
  }

  /** Call it before a request for the conversations leaves. Gives the function that takes the response. */
  expect() {
    const askedAt = ++this.#asked;
    return (/** @type {(Reported & { name: string })[]} */ conversations, /** @type {boolean} */ isWhole) => {
      this.followTabs();
      const listed = new Map(conversations.map((one) => [this.#entry(one.name), storedOf(one)]));

      for (const entry of this.#entries.values()) {
        const next = listed.get(entry);
        const isNewer = next && next.revision >= (entry.stored ?? NONE).revision;
        const isTaken = isNewer || (isWhole && entry.heardAt < askedAt);
        if (isTaken) this.#take(entry, next);
        if (entry.state === "doubtful" && entry.doubtedAt < askedAt && !entry.requests) this.#judge(entry);
        if (isTaken || entry.serial) this.#settle(entry);
      }
      this.#save();
    };
  }

  /** Takes the moves that other tabs have made or ended. */
  followTabs() {
    for (const [key, { stored, move, serial }] of Object.entries(this.page.load())) {
      const entry = this.#entry(key);
      const hasEnded = serial === entry.serial && entry.move && !move;
      if (serial <= entry.serial && !hasEnded) continue;

      Object.assign(entry, { move, serial, state: "foreign" });
      if (move) setTimeout(() => this.#takeOver(entry, move), TAKE_OVER_MS);
      if (stored?.revision) this.#hear(entry, stored);
      this.#settle(entry);
    }
  }

  /** Sends the waiting moves now. @param {boolean} isLeaving the tab is hidden, or closes */
  async send(isLeaving) {
    this.followTabs();
    if (this.#saveTimer) this.#save();

    const sent = this.#inState("waiting").slice(0, MOVES_MAX);
    if (!sent.length) return;
    for (const { entry } of sent) {
      entry.state = "sent";
      entry.hasOverlap = entry.requests > 0;
      entry.requests += 1;
    }

    this.#requests += 1;
    const positions = sent.map(({ entry, move }) => ({ channel: entry.key, read: move.id }));
    const failure = this.#onResponse(sent, await this.page.put("/v1/me/read", { positions }, isLeaving));
    this.#requests -= 1;

    this.#failures = failure === undefined ? 0 : this.#failures + 1;
    this.#sendAfter(this.#failures ? Math.max(SEND_AFTER_MS, backoffMs(this.#failures, failure)) : PAUSE_MS);
  }

  /**
   * A response concerns only the move that its request has carried. Gives the response, or null, only after a failure.
   * @param {Sent[]} sent @param {ApiResponse | null} response
   */
  #onResponse(sent, response) {
    this.followTabs();
    const hasFailed = staysQueued(response);
    /** @type {(Reported & { channel: string })[] | undefined} */
    const positions = response?.body?.positions;

    for (const { entry, move } of sent) {
      const reported = positions?.find(({ channel }) => channel === entry.key);
      if (reported) this.#confirm(entry, move, storedOf(reported));
      entry.requests -= 1;

      if (entry.move === move) {
        if (hasFailed || entry.hasOverlap) this.#doubt(entry);
        else entry.move = undefined;
      } else if (hasFailed && (entry.state === "waiting" || entry.state === "doubtful")) this.#doubt(entry);
      this.#settle(entry);
    }

    this.#save();
    return hasFailed ? response : undefined;
  }

  /** A later move now stands on the confirmed one. @param {Entry} entry @param {Move} move @param {Stored} stored */
  #confirm(entry, move, stored) {
    this.#hear(entry, stored);
    const later = entry.move;
    if (!later || later === move || entry.state !== "waiting") return;

    later.base = stored;
    if (later.id >= stored.read && !entry.hasOverlap) later.backFrom = "";
    // While the request was under way, `#take` could not tell whose move back it saw.
    this.#judge(entry);
  }

  /** @param {Entry} entry @param {Stored} next */
  #hear(entry, next) {
    const old = entry.stored;
    if (old && (next.revision < old.revision || (next.revision === old.revision && next.read === old.read))) return;

    this.#take(entry, next);
    this.#settle(entry);
    this.page.onStored(entry.key, !old || next.read <= old.read);
  }

  /** @param {Entry} entry @param {Stored | undefined} next */
  #take(entry, next) {
    const wentBack = next && next.read < (entry.stored ?? NONE).read;
    entry.stored = next;
    entry.heardAt = this.#asked;
    if (wentBack && !entry.requests && entry.state === "waiting") this.#judge(entry);
  }

  /** Drops a move forward if the position has changed since it was made. @param {Entry} entry */
  #judge(entry) {
    const { move, stored = NONE } = entry;
    entry.state = "waiting";
    if (!move || isBack(move)) return;
    if (stored.read !== move.base.read || stored.revision > move.base.revision) entry.move = undefined;
  }

  /** Ends a move that the stored position has reached, and shows the result. @param {Entry} entry */
  #settle(entry) {
    const { move, stored = NONE, state } = entry;
    const isPassed = move && !isBack(move) && stored.read >= move.id;
    if (!entry.requests && (state === "sent" || (state === "waiting" && isPassed))) entry.move = undefined;

    if (entry.move && state === "waiting" && !this.#timer) this.#sendAfter(SEND_AFTER_MS);
    this.page.show(entry.key, shown(entry));
  }

  /** @param {Entry} entry */
  #doubt(entry) {
    entry.state = "doubtful";
    entry.doubtedAt = this.#asked;
  }

  /** @param {Entry} entry @param {Move} move */
  #takeOver(entry, move) {
    if (entry.move !== move) return;
    this.#doubt(entry);
    this.page.refresh();
  }

  /** @param {number} ms */
  #sendAfter(ms) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      if (this.#requests) return;
      if (this.#inState("doubtful").length) this.page.refresh();
      this.send(false);
    }, ms);
  }

  /** @param {Entry["state"]} state @returns {Sent[]} */
  #inState(state) {
    return [...this.#entries.values()].flatMap((entry) =>
      entry.move && entry.state === state ? { entry, move: entry.move } : []
    );
  }

  /** @param {string} key */
  #entry(key) {
    const entry = this.#entries.get(key) ?? { key, serial: 0, heardAt: 0, doubtedAt: 0, requests: 0 };
    this.#entries.set(key, entry);
    return entry;
  }

  #saveHeard() {
    this.followTabs();
    this.#save();
  }

  #save() {
    clearTimeout(this.#saveTimer);
    this.#saveTimer = undefined;

    const kept = [...this.#entries.values()].filter(({ stored, serial }) => stored?.read || serial);
    this.page.save(Object.fromEntries(kept.map(({ key, stored, move, serial }) => [key, { stored, move, serial }])));
  }
}
