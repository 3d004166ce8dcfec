// Where a popover stands: at its button, and wholly inside the window.

const GAP = 6;
const MARGIN = 8;

/**
 * @param {{ left: number, right: number, top: number, bottom: number }} anchor
 * @param {{ width: number, height: number }} box
 * @param {{ width: number, height: number }} view
 * @param {"start" | "end"} align the edge that the popover shares with its button
 */
export function place(anchor, box, view, align) {
  const [below, above] = [anchor.bottom + GAP, anchor.top - GAP - box.height];
  const isBelow = below + box.height + MARGIN <= view.height || view.height - anchor.bottom >= anchor.top;
  return {
    left: within(align === "end" ? anchor.right - box.width : anchor.left, view.width - box.width),
    top: within(isBelow ? below : above, view.height - box.height),
  };
}

/** @param {number} wanted @param {number} room */
const within = (wanted, room) => Math.round(Math.max(MARGIN, Math.min(wanted, room - MARGIN)));
