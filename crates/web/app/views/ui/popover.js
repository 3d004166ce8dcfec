// A popover opens at its button, and dims nothing. On a phone it is a sheet at the lower edge.

import { isPhone } from "../../lib/device.js";
import { leaveOrAsk } from "./dialog.js";
import { openLayer } from "./layer.js";
import { place } from "./place.js";
import { watchTyping } from "./typed.js";
/** @import { Body } from "./layer.js" */

/** @typedef {{ label: string, testid?: string, class?: string, align?: "start" | "end" }} Options */

/**
 * @param {Element | null} anchor Without one, the popover stands in the middle.
 * @param {Options} options
 * @param {Body} body
 */
export function openPopover(anchor, { label, testid, class: classes = "", align = "start" }, body) {
  let at = anchor?.getClientRects().length ? anchor.getBoundingClientRect() : null;
  const kind = isPhone() ? "sheet" : at ? "anchored" : "";
  // A link or a whole message cannot be expanded.
  const button = anchor?.matches("button") ? anchor : null;
  /** @returns {Promise<void>} */
  const dismiss = () => leaveOrAsk(layer.element, layer.close);
  const layer = openLayer({ label, testid, class: `popover ${kind} ${classes}`, anchor: button, dismiss }, body);
  watchTyping(layer.element);

  if (kind === "sheet") import("./drag.js").then(({ followDrag }) => followDrag(layer.element, dismiss), () => {});
  if (kind !== "anchored") return layer;
  const { element } = layer;
  const move = () => {
    if (anchor?.getClientRects().length) at = anchor.getBoundingClientRect();
    if (!at) return;
    const { left, top } = place(at, element.getBoundingClientRect(), { width: innerWidth, height: innerHeight }, align);
    Object.assign(element.style, { left: `${left}px`, top: `${top}px` });
  };
  move();
  const sizes = new ResizeObserver(move);
  sizes.observe(element);
  sizes.observe(document.documentElement);
  layer.closed.then(() => sizes.disconnect());
  return layer;
}
