// Keeps a press from dismissing a row that the user has not aimed at.
//
// New entries wait while a pointer is in the list (`Arrivals`). Rows move nevertheless: one leaves, or the wait ends.
// So `Aim` refuses a press that was meant for the list as it was before. `SteadyList` connects both to the document.

import { h } from "../../lib/dom.js";
import { useLayoutEffect, useMemo, useRef, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { toast } from "./toast.js";
/** @import { Child } from "../../lib/dom.js" */

/** The usual limit of a double click. Nobody reads a row in less time. */
export const SETTLE_MS = 500;
/** No entry waits longer, wherever the pointer rests. */
export const WAIT_MAX_MS = 5_000;
/** A finger cannot hover, so it counts as aiming for this time after a touch. */
const TOUCH_MS = 2_000;
/** A hand that clicks moves the mouse by less. */
const TREMOR_PX = 16;

/** Decides which entries a list shows. All times are in ms. */
export class Arrivals {
  /** Infinite while a pointer is in the list. */
  aimedUntil = -Infinity;
  /** The ids that the list must leave out. @type {Set<string>} */
  waiting = new Set();
  #waitEndsAt = Infinity;
  /** @type {Map<string, number> | undefined} */
  #shownAt;
  /** An entry that returns, as after an undo, does not wait. @type {Set<string>} */
  #known = new Set();

  /** Call `update` again at this time, if entries wait. */
  get dueAt() {
    return Math.min(this.aimedUntil, this.#waitEndsAt);
  }

  /** @param {string[]} ids all entries @param {number} now */
  update(ids, now) {
    const before = this.#shownAt;
    const holds = now < this.dueAt && ids.some((id) => before?.has(id));
    this.waiting = new Set(holds ? ids.filter((id) => !this.#known.has(id)) : []);
    this.#waitEndsAt = this.waiting.size ? Math.min(this.#waitEndsAt, now + WAIT_MAX_MS) : Infinity;

    const shown = ids.filter((id) => !this.waiting.has(id));
    this.#shownAt = new Map(shown.map((id) => [id, before ? before.get(id) ?? now : -Infinity]));
    for (const id of shown) this.#known.add(id);
  }

  /** The next `update` shows all entries. */
  release() {
    this.#waitEndsAt = -Infinity;
  }

  /** Whether an action on the whole list may cover this entry. @param {string} id @param {number} now */
  isSettled(id, now) {
    return now - (this.#shownAt?.get(id) ?? Infinity) >= SETTLE_MS;
  }
}

/** @typedef {{ x: number, y: number }} Point */

/** Judges the presses on rows. All times are in ms. @template Row */
export class Aim {
  /** @type {Map<Row, { content: string, top: number, changedAt: number, movedAt: number }> | undefined} */
  #rows;
  /** @type {Point & { row?: Row } | undefined} */
  pointer;
  /** The place of the pointer when the row under it changed by itself. @type {Point | undefined} */
  #missedAt;
  /** @type {{ row?: Row, inheritedAt: number }} */
  #focus = { inheritedAt: -Infinity };
  /** The row of the last accepted press. The user expects it to leave. @type {Row | undefined} */
  #pressed;

  /** @param {{ row: Row, content: string, top: number }[]} rows @param {Row | undefined} pointed @param {number} now */
  see(rows, pointed, now) {
    const before = this.#rows;
    // A list that loses a row may scroll, which moves all its rows.
    const hasLost = rows.filter(({ row }) => before?.has(row)).length < (before?.size ?? 0);
    this.#rows = new Map(rows.map(({ row, content, top }) => {
      const old = before?.get(row);
      const isSame = old?.content === content;
      const changedAt = isSame ? old.changedAt : before ? now : -Infinity;
      return [row, { content, top, changedAt, movedAt: isSame && old.top === top && !hasLost ? old.movedAt : now }];
    }));

    const { pointer } = this;
    if (!pointer) return;
    const { row } = pointer;
    const isExpected = !row || (row === this.#pressed && !this.#rows.has(row));
    const isOther = row && (row !== pointed || before?.get(row)?.content !== this.#rows.get(row)?.content);
    if (isOther && !isExpected) this.#missedAt = pointer;
    this.pointer = { ...pointer, row: pointed };
  }

  /** @param {Point & { row?: Row }} [pointer] none if it has left the list */
  point(pointer) {
    const from = this.#missedAt;
    const hasStayed = pointer && from && Math.hypot(pointer.x - from.x, pointer.y - from.y) < TREMOR_PX;
    if (!hasStayed) this.#missedAt = undefined;
    this.pointer = pointer;
  }

  /** @param {Row | undefined} row @param {(row: Row) => boolean} isGone @param {number} now */
  focus(row, isGone, now) {
    const last = this.#focus.row;
    this.#focus = { row, inheritedAt: last && isGone(last) ? now : -Infinity };
  }

  /**
   * A click is "missed" once if the row has changed under a resting pointer, however long ago.
   * @param {Row} row @param {number} downAt
   * @returns {"hit" | "early" | "missed"}
   */
  click(row, downAt) {
    const state = this.#rows?.get(row);
    if (state && this.#missedAt) {
      this.#missedAt = undefined;
      // The second half of a double click must not count either.
      state.movedAt = downAt;
      return "missed";
    }
    return this.#judge(row, downAt - (state?.movedAt ?? Infinity));
  }

  /** A key goes to the row with the focus, wherever that stands. @param {Row} row @param {number} now */
  key(row, now) {
    return this.#judge(row, now - Math.max(this.#rows?.get(row)?.changedAt ?? Infinity, this.#focus.inheritedAt));
  }

  /** @param {Row} row @param {number} stillMs */
  #judge(row, stillMs) {
    if (stillMs < SETTLE_MS) return "early";
    this.#pressed = row;
    return "hit";
  }
}

/**
 * The state of one `SteadyList`. Leave out the entries in `waiting`, and ask `accepts` before an action dismisses a row.
 * @param {string[]} ids of all entries
 * @param {string} selector of the rows. Their children with `data-id` are the entries that they show.
 * @param {string} name Another name begins a new list.
 */
export function useSteady(ids, selector, name) {
  const [, redraw] = useState({});
  const own = useMemo(() => ({ arrivals: new Arrivals(), aim: new Aim(), downAt: 0 }), [name]);
  const { arrivals, aim } = own;
  arrivals.update(ids, performance.now());
  useLayoutEffect(() => {
    if (!arrivals.waiting.size) return;
    const timer = setTimeout(() => redraw({}), arrivals.dueAt - performance.now());
    return () => clearTimeout(timer);
  });

  const rowOf = (/** @type {unknown} */ node) => node instanceof Element && node.closest(selector) || undefined;
  const accepts = (/** @type {UIEvent} */ { target, detail, isTrusted }) => {
    // A script names its button, and so cannot miss it.
    if (!isTrusted) return true;
    const verdict = detail ? aim.click(rowOf(target), own.downAt) : aim.key(rowOf(target), performance.now());
    if (verdict === "missed") toast(t("The list has changed under the pointer. Check it, and click again."));
    return verdict === "hit";
  };
  const isSettled = (/** @type {string} */ id) => arrivals.isSettled(id, performance.now());
  return { own, selector, rowOf, redraw: () => redraw({}), waiting: arrivals.waiting, accepts, isSettled };
}

/** @typedef {ReturnType<typeof useSteady>} Steady */

/** Tells `aim` each change of the rows, also a text that loads late. @param {HTMLElement} list @param {Steady} steady */
function watchRows(list, { own: { aim }, selector, rowOf }) {
  const see = () => {
    const rows = /** @type {HTMLElement[]} */ ([...list.querySelectorAll(selector)]).map((row) => {
      const ids = [...row.querySelectorAll(":scope > [data-id]")].map((entry) => entry.getAttribute("data-id"));
      return { row, content: ids.join(), top: row.offsetTop };
    });
    aim.see(rows, rowOf(aim.pointer && document.elementFromPoint(aim.pointer.x, aim.pointer.y)), performance.now());
  };
  const [changes, sizes] = [new MutationObserver(see), new ResizeObserver(see)];
  changes.observe(list, { childList: true, subtree: true });
  sizes.observe(list);
  see();
  return () => [changes, sizes].forEach((observer) => observer.disconnect());
}

/** The frame of the rows, with the button for the waiting entries. @param {{ steady: Steady, children?: Child }} props */
export function SteadyList({ steady, children }) {
  const { own, own: { arrivals, aim }, selector, rowOf, redraw, waiting } = steady;
  const list = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => list.current && watchRows(list.current, steady), [own]);

  const point = (/** @type {PointerEvent} */ { clientX: x, clientY: y, target }) => {
    arrivals.aimedUntil = Infinity;
    aim.point({ x, y, row: rowOf(target) });
  };
  const events = {
    onPointerOver: point,
    onPointerMove: point,
    onPointerDown: () => own.downAt = performance.now(),
    onPointerLeave(/** @type {PointerEvent} */ { pointerType }) {
      arrivals.aimedUntil = performance.now() + (pointerType === "touch" ? TOUCH_MS : 0);
      aim.point();
      if (arrivals.waiting.size) redraw();
    },
    onFocusIn: (/** @type {Event} */ { target }) =>
      aim.focus(rowOf(target), (row) => !row.isConnected, performance.now()),
  };
  const show = () => {
    arrivals.release();
    redraw();
    // The rows are drawn in a microtask, too. The focus scrolls to the first one.
    queueMicrotask(() => /** @type {HTMLElement | null} */ (list.current?.querySelector(selector))?.focus());
  };
  const button = { type: "button", class: "button s primary", "data-testid": "waiting", onClick: show };
  const count = plural(waiting.size, "{count} new", "{count} new|messages");
  return h(
    "div",
    { class: "steady", ref: list, ...events },
    h("div", { class: "steady-news", role: "status" }, waiting.size > 0 && h("button", button, icon("up"), count)),
    h("div", { class: "steady-rows" }, children),
  );
}
