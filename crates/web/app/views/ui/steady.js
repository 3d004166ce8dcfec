// Holds a list still while a person aims at it. `guard.js` drops the clicks on rows that have moved nevertheless.
//
// A person aims while the pointer moves in a list, and for some time after it has come to rest. A key ends that.

import { useMemo } from "../../lib/hooks.js";
import { signal } from "../../lib/signal.js";

const SLID = "data-slid";
const AREAS = ".feed, .screen, [data-section]";
// deno-lint-ignore texts/untranslated
const CONTROLS = "a, button, label, input, summary, .toolbar";
// deno-lint-ignore texts/untranslated
const MODIFIERS = ["Shift", "Control", "Alt", "Meta"];

/** A resting pointer holds updates back for no longer. */
const REST_MS = 5_000;
/** A finger cannot hover, so it counts as aiming for this time after a touch. */
const TOUCH_MS = 2_000;

/** The list, or the section of the sidebar. */
const aimed = signal(/** @type {Element | null} */ (null));
/** The area under the mouse, also after the aim has ended. `:hover` can lapse during a drawing. @type {Element | null} */
let hovered = null;
let timer = 0;
let position = "";

/** @param {unknown} node */
export const isOnControl = (node) => node instanceof Element && node.closest(CONTROLS) !== null;

/** All lists show their updates, until the pointer moves again. */
export function endAim() {
  clearTimeout(timer);
  aimed.value = null;
}

/** @param {Element} area @param {PointerEvent} event */
function restMsIn(area, { pointerType }) {
  if (pointerType === "touch") return TOUCH_MS;
  // The sidebar shows its updates in the rows that it has.
  return area.matches("[data-section]") ? Infinity : REST_MS;
}

/** Another row has slid under the pointer. Its toolbar shows only when the pointer moves again. @param {Element} list */
export function noteSlide(list) {
  if (list === hovered) list.setAttribute(SLID, "");
}

/** @param {PointerEvent} event */
function hearPointer(event) {
  const { type, target, clientX, clientY } = event;
  // Some browsers report a move when the page changes under the pointer.
  if (type === "pointermove" && position === `${clientX} ${clientY}`) return;
  position = `${clientX} ${clientY}`;

  // A person who presses "Send" in a card expects the reply there.
  const area = target instanceof Element && !target.closest(".composer") ? target.closest(AREAS) : null;
  const restMs = area ? restMsIn(area, event) : Infinity;
  clearTimeout(timer);
  if (restMs < Infinity) timer = setTimeout(endAim, restMs);
  aimed.value = area;

  if (type === "pointermove") {
    hovered?.removeAttribute(SLID);
    hovered = area;
  }
}

export function watchAim() {
  const options = { capture: true, passive: true };
  addEventListener("pointermove", hearPointer, options);
  addEventListener("pointerdown", hearPointer, options);
  addEventListener("keydown", ({ key }) => MODIFIERS.includes(key) || endAim(), options);
  addEventListener("pointerout", ({ relatedTarget, pointerType }) => {
    if (!relatedTarget && pointerType === "mouse") endAim();
  }, options);
}

/** The aimed list, if it matches. A component that gets one is drawn again when the aim ends. @param {string} selector */
export const aimedIn = (selector) => aimed.peek()?.matches(selector) ? aimed.value : null;

/**
 * Gives `wanted`. While `isHeld`, it gives what `hold` makes of the last result and of `wanted`.
 * @template T
 * @param {T} wanted @param {(shown: T, wanted: T) => T} hold
 * @param {unknown} [name] Another name begins a new list.
 */
export function useSteady(wanted, hold, isHeld = Boolean(aimedIn(".screen")), name = undefined) {
  const own = useMemo(() => ({ shown: wanted }), [name]);
  return own.shown = isHeld ? hold(own.shown, wanted) : wanted;
}

/**
 * A `hold` under which rows keep their order, and new ones come last.
 * @template T @param {(row: T) => unknown} keyOf @returns {(shown: T[], wanted: T[]) => T[]}
 */
export const inOrderBy = (keyOf) => (shown, wanted) => {
  const places = new Map(shown.map((row, at) => [keyOf(row), at]));
  const placeOf = (/** @type {T} */ row) => places.get(keyOf(row)) ?? shown.length;
  return wanted.toSorted((a, b) => placeOf(a) - placeOf(b));
};

/** The same for ids. @type {(shown: string[], wanted: string[]) => string[]} */
export const inOrder = inOrderBy((id) => id);

/** A `hold` under which rows keep their order, and new ones wait. @param {string[]} shown @param {string[]} wanted */
export const withoutNew = (shown, wanted) => shown.filter((id) => wanted.includes(id));
