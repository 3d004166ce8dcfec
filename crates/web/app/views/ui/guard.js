// Drops a click on a row that has just moved, in every list. A view needs no code for that.
//
// `steady.js` prevents most moves. Rows move nevertheless: one leaves or grows, or a finger gives no warning.
// This module measures the rows in each frame after a change, and asks `Aim` before any handler gets a click.
//
// The guard accepts every click from a script, so test it with real input.

import { t } from "../../lib/language.js";
import { route } from "../../store/router.js";
import { Aim, SETTLE_MS } from "./aim.js";
import { isOnControl } from "./steady.js";
import { toast } from "./toast.js";

/** Measuring a hidden list would lay it out. */
const LISTS = ".feed:not(.kept), .sidebar, .screen";
const ROWS = "article, .item, .nav-row, .alert-row, .rows > li";
/** Scrolling moves no row in its list, so the rows are measured only at its end. */
const SCROLL_END_MS = 100;

/** @param {unknown} node @param {string} selector */
const around = (node, selector) => node instanceof Element && node.closest(selector) || undefined;

/** @param {unknown} node */
const rowAimedBy = (node) => isOnControl(node) ? around(node, ROWS) : undefined;

/** The children with `data-id` are the messages that a card shows. @param {Element} row */
const contentOf = (row) => row.matches(".item") ? [...row.children].map((one) => one.getAttribute("data-id")) : [];

/** In a low window, the whole pane scrolls. @param {Element | null | undefined} element @returns {number} */
const scrolledAround = (element) => element ? element.scrollTop + scrolledAround(element.parentElement) : 0;

class Watch {
  /** @type {Aim<Element>} */
  aim = new Aim();
  isStale = true;
  #sizes = new ResizeObserver(() => this.list.matches(LISTS) && this.measure());
  #timer = 0;

  /** @param {Element} list */
  constructor(list) {
    this.list = list;
    for (const element of [list, ...list.children]) this.#sizes.observe(element);
  }

  measure() {
    const { list, aim, aim: { pointer } } = this;
    const rows = [...list.querySelectorAll(ROWS)].flatMap((row) => {
      const { top, height } = row.getBoundingClientRect();
      return height ? { row, top, content: contentOf(row).filter(Boolean).join() } : [];
    });
    const scrollTop = scrolledAround(rows[0]?.row);
    const pointed = pointer && rowAimedBy(document.elementFromPoint(pointer.x, pointer.y));

    this.isStale = false;
    if (aim.see(rows, scrollTop, pointed, performance.now())) this.#markMoved();
  }

  /** A test waits until the mark is gone, as a person would. */
  #markMoved() {
    this.list.toggleAttribute("data-moved", true);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.list.removeAttribute("data-moved"), SETTLE_MS);
  }

  close() {
    this.#sizes.disconnect();
  }
}

/** @type {Map<Element | undefined, Watch>} */
const watches = new Map();
let frame = 0;
let scrollTimer = 0;
/** The press that the next click ends. @type {{ at: number, isTouch: boolean } | null} */
let press = null;

/** @param {unknown} node */
const watchOf = (node) => watches.get(around(node, LISTS));

function measureStale() {
  cancelAnimationFrame(frame);
  frame = 0;
  for (const list of document.querySelectorAll(LISTS)) if (!watches.has(list)) watches.set(list, new Watch(list));

  for (const watch of watches.values()) {
    if (!watch.list.isConnected || !watch.list.matches(LISTS)) {
      watch.close();
      watches.delete(watch.list);
    } else if (watch.isStale) watch.measure();
  }
}

/** @param {MutationRecord[]} changes */
function hearChanges(changes) {
  for (const { target } of changes) {
    const watch = watchOf(target);
    if (watch) watch.isStale = true;
    // A typed letter causes no work here.
    if (!frame && (watch || !around(target, ".composer"))) frame = requestAnimationFrame(measureStale);
  }
}

/** @param {Event} event */
function hearScroll({ target }) {
  clearTimeout(scrollTimer);
  const isScrolled = (/** @type {Watch} */ watch) =>
    watch === watchOf(target) || around(target, "*")?.contains(watch.list);
  scrollTimer = setTimeout(
    () => [...watches.values()].filter(isScrolled).forEach((one) => one.measure()),
    SCROLL_END_MS,
  );
}

/** @param {PointerEvent} event */
function hearPointer({ clientX: x, clientY: y, target, pointerType }) {
  const pointed = pointerType === "touch" ? undefined : watchOf(target);
  // A move of the rows is judged by the row that the pointer had before it.
  if (pointed?.isStale) pointed.measure();

  for (const watch of watches.values()) {
    watch.aim.point(watch === pointed ? { x, y, row: rowAimedBy(target) } : undefined);
  }
}

/** A user who scrolls or types aims anew afterwards. */
function forgetPointer() {
  for (const { aim } of watches.values()) aim.point();
}

/** Another screen or conversation is a new list, also in the same element. */
function forgetScreens() {
  for (const watch of watches.values()) {
    if (!watch.list.matches(".sidebar")) Object.assign(watch, { aim: new Aim(), isStale: true });
  }
  // The new screen is painted first.
  frame ||= requestAnimationFrame(() => setTimeout(measureStale));
}

/** Whether a key may dismiss a card: it has neither just inherited the focus, nor got a message. @param {Element} card */
export function acceptsKey(card) {
  if (frame) measureStale();
  return watchOf(card)?.aim.key(card, performance.now()) !== "early";
}

/** @param {MouseEvent} event */
function acceptsClick({ target, detail, isTrusted }) {
  const row = around(target, ROWS);
  // A script names its button, and so cannot miss it. An editor moves its own row.
  if (!isTrusted || !row || around(target, ".composer")) return true;
  // A key or a screen reader clicks without a press.
  if (!detail || !press) return !around(target, ".acts") || acceptsKey(row);
  // Only a finger acts on the text of a message.
  if (!press.isTouch && !isOnControl(target)) return true;

  if (frame) measureStale();
  const verdict = watchOf(row)?.aim.click(row, press.at) ?? "hit";
  if (verdict === "missed") toast(t("The list has changed under the pointer. Check it, and click again."));
  return verdict === "hit";
}

export function guardLists() {
  const options = { capture: true, passive: true };
  new MutationObserver(hearChanges).observe(document.body, { childList: true, subtree: true });
  route.subscribe(forgetScreens);
  measureStale();

  addEventListener("scroll", hearScroll, options);
  addEventListener("pointermove", hearPointer, options);
  addEventListener("wheel", forgetPointer, options);
  addEventListener("keydown", forgetPointer, options);
  addEventListener("pointerdown", ({ pointerType, button }) => {
    press = button ? null : { at: performance.now(), isTouch: pointerType === "touch" };
  }, options);
  addEventListener("pointercancel", () => press = null, options);
  addEventListener("focusin", ({ target }) => {
    watchOf(target)?.aim.focus(around(target, ROWS), (row) => !row.isConnected, performance.now());
  }, options);

  addEventListener("click", (event) => {
    const isAccepted = acceptsClick(event);
    press = null;
    if (isAccepted) return;

    event.preventDefault();
    event.stopPropagation();
  }, true);
}
