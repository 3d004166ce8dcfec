// Swipes in a list of messages: to the right leads back, and to the left opens a message's thread. A tap opens it, too.

import { peekMessage } from "../../store/messages.js";
import { CLICKABLE } from "../ui/pointer.js";
import { openThread } from "./actions.js";
import { canReply } from "./commands.js";
/** @import { Reader } from "./reader.js" */

/** A finger that has moved this far has shown its direction. */
const SLIP_PX = 12;
const SWIPE_PX = 72;
/** A swipe from the edge of the screen belongs to the browser. */
const EDGE_PX = 20;

/** `moved` follows the finger. `way` is 1 to the right. @typedef {{ moved: HTMLElement, way: number, run: () => void }} Swipe */

/** @param {Element | null} element @param {Element} scroller @returns {boolean} */
const scrollsSideways = (element, scroller) =>
  element !== null && element !== scroller &&
  (element.scrollWidth > element.clientWidth && getComputedStyle(element).overflowX === "auto" ||
    scrollsSideways(element.parentElement, scroller));

/** @param {number} way @param {Element} target @param {HTMLElement} scroller @param {Reader} reader @returns {Swipe | undefined} */
function swipeOf(way, target, scroller, reader) {
  if (scrollsSideways(target, scroller) || document.querySelector("dialog[open]")) return;
  if (way > 0) {
    const back = /** @type {HTMLElement | null | undefined} */ (scroller.parentElement?.querySelector(".bar .back"));
    return back?.offsetWidth ? { moved: scroller, way, run: () => back.click() } : undefined;
  }
  const row = target.closest("article");
  const message = peekMessage(row?.dataset.id ?? "");
  if (!row || !message || !canReply(reader)) return;
  return { moved: row, way, run: () => openThread(message.thread ?? message.id) };
}

/** A tap on a control belongs to that control. @param {MouseEvent} event @param {Reader} reader */
function onTap({ target, defaultPrevented }, reader) {
  if (defaultPrevented || reader.editing.peek() || !(target instanceof Element)) return;

  const hit = target.closest(`article, ${CLICKABLE}`);
  const message = hit?.matches("article") && peekMessage(hit.getAttribute("data-id") ?? "");
  if (message && canReply(reader)) openThread(message.thread ?? message.id);
}

/** @param {HTMLElement} scroller @param {Reader} reader */
export function listenToSwipes(scroller, reader) {
  scroller.addEventListener("click", (event) => onTap(event, reader));

  /** @type {{ x: number, y: number, target: Element, swipe?: Swipe, distance: number } | undefined} */
  let touch;
  const end = () => {
    if (touch?.swipe) touch.swipe.moved.style.translate = "";
    touch = undefined;
  };
  scroller.addEventListener("touchstart", ({ touches, target }) => {
    end();
    const { clientX: x, clientY: y } = touches[0];
    if (touches.length > 1 || x < EDGE_PX || x > innerWidth - EDGE_PX || !(target instanceof Element)) return;
    if (!target.closest("textarea, [role=textbox], input, audio, video")) touch = { x, y, target, distance: 0 };
  }, { passive: true });
  scroller.addEventListener("touchmove", ({ touches: [{ clientX, clientY }] }) => {
    if (!touch) return;
    const [across, down] = [clientX - touch.x, clientY - touch.y];
    if (!touch.swipe && Math.hypot(across, down) < SLIP_PX) return;
    const isSideways = Math.abs(across) > 2 * Math.abs(down);
    touch.swipe ??= isSideways ? swipeOf(Math.sign(across), touch.target, scroller, reader) : undefined;
    if (!touch.swipe) return end();
    const { moved, way } = touch.swipe;
    touch.distance = Math.max(0, across * way);
    moved.style.translate = `${Math.min(touch.distance, SWIPE_PX) * way}px`;
  }, { passive: true });
  scroller.addEventListener("touchend", () => {
    const done = touch && touch.distance >= SWIPE_PX && touch.swipe;
    end();
    if (done) done.run();
  });
  scroller.addEventListener("touchcancel", end);
}
