// A long press with a finger. A tap and a swipe keep their meaning, so links open and the list scrolls.

const PRESS_MS = 450;
const SLIP_PX = 10;

/**
 * Calls `pressed` with the element under the finger.
 * @param {HTMLElement} element
 * @param {(target: Element) => void} pressed
 */
export function onLongPress(element, pressed) {
  /** @type {{ x: number, y: number, timer: number, isLong: boolean } | null} */
  let press = null;
  const cancel = () => {
    clearTimeout(press?.timer);
    press = null;
  };
  element.addEventListener("touchstart", ({ touches, target }) => {
    cancel();
    if (
      touches.length > 1 || !(target instanceof Element) ||
      target.closest("textarea, [role=textbox], input, audio, video")
    ) return;
    const timer = setTimeout(() => {
      if (press) press.isLong = true;
      pressed(target);
    }, PRESS_MS);
    press = { x: touches[0].clientX, y: touches[0].clientY, timer, isLong: false };
  }, { passive: true });
  element.addEventListener("touchmove", ({ touches: [{ clientX, clientY }] }) => {
    if (press && !press.isLong && Math.hypot(clientX - press.x, clientY - press.y) > SLIP_PX) cancel();
  }, { passive: true });
  element.addEventListener("touchend", (event) => {
    // The lifted finger would click whatever has opened under it.
    if (press?.isLong && event.cancelable) event.preventDefault();
    cancel();
  });
  element.addEventListener("touchcancel", cancel);
  element.addEventListener("contextmenu", (event) => press && event.preventDefault());
}
