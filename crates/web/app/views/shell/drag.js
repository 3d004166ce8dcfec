// Moves a conversation or a section of the sidebar with the mouse. `data-drop` marks where it would land.

import { arrange } from "../../store/arrange.js";
import { isDirect } from "../../store/channels.js";
import { conversationMoved, isAutomatic, sectionMoved } from "../../store/layout.js";
import { stored } from "../../store/sidebar.js";
/** @import { Change } from "../../store/sidebar.js" */

/** @typedef {{ element: Element, side: "before" | "after" | "into", change: Change }} Landing */

/** @param {EventTarget | null | undefined} target @param {"row" | "section"} kind */
const around = (target, kind) => target instanceof Element ? target.closest(`[data-${kind}]`) : null;

/** The side of the element under the pointer, and the name of the one that would follow. @param {DragEvent} event @param {Element} element @param {"row" | "section"} kind */
function beside({ clientY }, element, kind) {
  const { top, height } = element.getBoundingClientRect();
  const side = /** @type {"before" | "after"} */ (clientY < top + height / 2 ? "before" : "after");
  const next = (side === "before" ? element : element.nextElementSibling)?.getAttribute(`data-${kind}`);
  return { side, next: next ?? undefined };
}

/** @param {DragEvent} event @param {{ key?: string | null, id: string }} dragged @returns {Landing | undefined} */
function landingOf(event, { key, id: from }) {
  const section = around(event.target, "section");
  const row = around(event.target, "row");
  const id = section?.getAttribute("data-section");
  if (!section || !id) return;
  if (!key) {
    const { side, next } = beside(event, section, "section");
    return { element: section, side, change: sectionMoved(from, next) };
  }
  if (isAutomatic(id) && (id === from || isDirect(key) !== (id === "direct"))) return;
  if (!row || isAutomatic(id)) return { element: section, side: "into", change: conversationMoved(key, id) };
  const { side, next } = beside(event, row, "row");
  return { element: row, side, change: conversationMoved(key, id, next) };
}

/** @param {HTMLElement} list */
export function listenToDrags(list) {
  /** @type {{ key?: string | null, id: string } | undefined} */
  let dragged;
  const mark = (/** @type {Landing | undefined} */ landing) => {
    list.querySelector("[data-drop]")?.removeAttribute("data-drop");
    landing?.element.setAttribute("data-drop", landing.side);
  };
  const hover = (/** @type {DragEvent} */ event) => {
    const landing = dragged && landingOf(event, dragged);
    mark(landing);
    if (landing) event.preventDefault();
    return landing;
  };
  const end = () => mark(dragged = undefined);
  list.addEventListener("dragstart", ({ target, dataTransfer }) => {
    const id = stored.peek() && around(target, "section")?.getAttribute("data-section");
    dragged = id ? { id, key: around(target, "row")?.getAttribute("data-row") } : undefined;
    // Safari starts no drag without data.
    if (id) dataTransfer?.setData("application/x-lockstep-section", id);
  });
  list.addEventListener("dragenter", hover);
  list.addEventListener("dragover", hover);
  list.addEventListener("dragleave", () => mark(undefined));
  list.addEventListener("dragend", end);
  list.addEventListener("drop", (event) => {
    const landing = hover(event);
    end();
    if (landing) arrange(landing.change);
  });
}
