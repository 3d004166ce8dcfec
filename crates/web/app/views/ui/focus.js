// Places the focus: on a screen's first field, and near an element that has gone with the focus in it.
//
// A browser drops such a focus to the page's body, where a keyboard and a screen reader lose their place.
// A view that knows a better place sets the focus itself, before the next frame.

import { useEffect } from "../../lib/hooks.js";
import { usesKey } from "./pointer.js";

/** An element around the focus, with its neighbours at that time. @typedef {{ element: Element, previous: Element | null, next: Element | null }} Step */

// deno-lint-ignore texts/untranslated
const ROWS = "article, li, tr";
// deno-lint-ignore texts/untranslated
const REGIONS = "section, form, dialog, main, aside, [role=feed], .sidebar";
// deno-lint-ignore texts/untranslated
const CONTROLS = "a, button, input, textarea, select, summary, label, [role=textbox]";
/** Marks an element that can take the focus only while it stands in for another. */
const STAND_IN = "data-stand-in";

/** From the element that had the focus last, outwards. @type {Step[]} */
let trail = [];
let frame = 0;

/** Browsers heed `autofocus` only once for a page. A new `selector` moves the focus again. @param {string} selector @param {boolean} [isWanted] */
export function useFocus(selector, isWanted = true) {
  useEffect(() => {
    /** @type {HTMLElement | null} */
    const field = document.querySelector(selector);
    if (isWanted) field?.focus();
  }, [selector]);
}

/** Whether this holder of the focus is nothing that the user has chosen. @param {Element | null} element */
export const isNowhere = (element) => !element || element === document.body || element.hasAttribute(STAND_IN);

/** @param {Element} element */
const isShown = (element) =>
  element.checkVisibility?.({ visibilityProperty: true }) ?? element.getClientRects().length > 0;

/** @param {Element | null} element @returns {Step[]} */
const trailOf = (element) =>
  !element || element === document.body ? [] : [
    { element, previous: element.previousElementSibling, next: element.nextElementSibling },
    ...trailOf(element.parentElement),
  ];

/** The element that now stands at the place of a step. @param {Step} step @param {Element} parent */
function successorOf({ previous, next }, parent) {
  if (!previous) return parent.firstElementChild;
  if (previous.parentElement === parent) return previous.nextElementSibling;
  return next?.parentElement === parent ? next : null;
}

/** The next row, else the one before. @param {Step} step @param {Element} parent */
function neighbourOf(step, parent) {
  const all = [...parent.children];
  const successor = successorOf(step, parent);
  if (!successor && step.previous?.parentElement !== parent) return;

  const at = successor ? all.indexOf(successor) : all.length;
  const isRow = (/** @type {Element} */ one) => one.matches(ROWS) && isShown(one);
  return all.slice(at).find(isRow) ?? all.slice(0, at).findLast(isRow);
}

/** What has replaced a step, such as the result of a form. @param {Step} step @param {Element} parent */
function replacementOf(step, parent) {
  const successor = successorOf(step, parent);
  const isNew = successor && successor !== step.next && successor !== step.element;
  return isNew && successor.textContent && !successor.matches(`${CONTROLS}, ${ROWS}, .unseen`) ? successor : null;
}

/**
 * The places for a lost focus, the best first. None is a control, which a second Enter would press.
 * After a text field, none is a row, which would take the rest of the text as commands.
 */
function placesNear() {
  const at = trail.findIndex(({ element }, index) => index > 0 && isShown(element));
  const screens = [...document.querySelectorAll("main, [role=main], .panes > aside, dialog[open]")].reverse();
  if (at < 0) return screens;

  const [gone, parent] = [trail[at - 1], trail[at].element];
  const wasTyping = usesKey(trail[0].element, "");
  return [
    !wasTyping && gone.element.matches(ROWS) && neighbourOf(gone, parent),
    !wasTyping && parent.closest(ROWS),
    replacementOf(gone, parent),
    parent.closest(REGIONS),
    ...screens,
  ];
}

/** Tells whether the element has taken the focus. @param {Element} element */
function tryFocus(element) {
  const release = () => {
    // The window has lost the focus if the element still has it.
    if (document.activeElement === element) return;
    element.removeEventListener("blur", release);
    for (const name of ["tabindex", STAND_IN]) element.removeAttribute(name);
  };
  const isLent = !element.hasAttribute("tabindex");
  if (isLent) {
    element.setAttribute("tabindex", "-1");
    element.toggleAttribute(STAND_IN, true);
    element.addEventListener("blur", release);
  }

  /** @type {HTMLElement} */ (element).focus({ preventScroll: true });
  if (isLent) release();
  return document.activeElement === element;
}

/** A screen's heading tells a screen reader where it is. @param {Element} region */
const entranceOf = (region) => region.matches("main") && region.querySelector("h1") || region;

function rescue() {
  const last = trail[0]?.element;
  if (!last || ![last, document.body].includes(document.activeElement ?? last)) return;

  if (!isShown(last) || last.matches(":disabled")) {
    placesNear().some((region) => region && tryFocus(entranceOf(region)));
  } // The user has clicked beside it.
  else if (document.activeElement !== last) trail = [];
}

function rescueSoon() {
  frame ||= requestAnimationFrame(() => {
    frame = 0;
    rescue();
  });
}

/** An element loses the focus when a list changes its order. @param {MutationRecord[]} changes */
function followMove(changes) {
  const last = trail[0]?.element;
  if (!last?.isConnected || document.activeElement !== document.body) return;

  const isMoved = changes.some(({ removedNodes }) => [...removedNodes].some((node) => node.contains(last)));
  if (isMoved) /** @type {HTMLElement} */ (last).focus({ preventScroll: true });
}

/** For a dialog, whose opener may go while it is open. Call the result when it closes. */
export function markFocus() {
  const before = trail;
  return () => {
    trail = before;
    rescueSoon();
  };
}

export function keepFocusOnPage() {
  addEventListener("focusin", () => trail = trailOf(document.activeElement), true);
  addEventListener("focusout", rescueSoon, true);
  new MutationObserver((changes) => {
    followMove(changes);
    rescueSoon();
  }).observe(document.body, { childList: true, subtree: true, attributeFilter: ["class", "hidden", "disabled"] });
}
