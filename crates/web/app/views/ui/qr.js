// Draws the rows of a QR code that the server has made.

import { h } from "../../lib/dom.js";

/** Scanners need this many light modules around the code. */
const MARGIN = 4;

/** Black on white in both themes, because not every scanner reads an inverted code. @param {string[]} rows @param {string} label */
export function qrCode(rows, label) {
  const size = rows.length + 2 * MARGIN;
  const dark = rows.flatMap((row, y) =>
    [...row].map((bit, x) => bit === "1" ? `M${x + MARGIN} ${y + MARGIN}h1v1h-1z` : "")
  );
  return h(
    "svg",
    { class: "qr", viewBox: `0 0 ${size} ${size}`, role: "img", "aria-label": label },
    h("rect", { width: size, height: size, fill: "#fff" }),
    h("path", { d: dark.join(""), fill: "#000" }),
  );
}
