// Lets a finger drag a phone's sheet down, which closes it.

/** The finger must move this far before the sheet follows, so that a tap stays a tap. */
const SLOP_PX = 8;
const CLOSE_PX = 96;

/** Scrolled content moves first, and a field keeps its own gestures. @param {EventTarget} part */
const keepsTouch = (part) => part instanceof Element && (part.scrollTop > 0 || part.matches("input, textarea"));

/** @param {HTMLElement} sheet @param {() => void} close */
export function followDrag(sheet, close) {
  /** @type {Touch | null} */
  let start = null;
  let distance = 0;
  const move = (/** @type {number} */ to) => {
    distance = to;
    sheet.style.translate = to ? `0 ${to}px` : "";
  };
  sheet.addEventListener("touchstart", (event) => {
    move(0);
    start = event.touches.length === 1 && !event.composedPath().some(keepsTouch) ? event.touches[0] : null;
  }, { passive: true });
  sheet.addEventListener("touchmove", (event) => {
    if (!start) return;
    const [x, y] = [event.touches[0].clientX - start.clientX, event.touches[0].clientY - start.clientY];
    // The browser has begun to scroll, or the finger goes elsewhere.
    if (!distance && (!event.cancelable || Math.max(-y, Math.abs(x)) > Math.max(y, SLOP_PX))) {
      return void (start = null);
    }
    if (y > 0 && event.cancelable) event.preventDefault();
    move(Math.max(0, y - SLOP_PX));
  }, { passive: false });
  sheet.addEventListener("touchend", () => {
    if (distance > Math.min(CLOSE_PX, sheet.offsetHeight / 2)) close();
    // A sheet with typed text may stay open.
    move(0);
  });
  sheet.addEventListener("touchcancel", () => move(0));
}
