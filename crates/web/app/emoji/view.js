// Draws an emoji by its name, a standard one or one of the team.

import { prefersReducedMotion } from "../lib/device.js";
import { h } from "../lib/dom.js";
import { useState } from "../lib/hooks.js";
import { customEmoji } from "./custom.js";
import { emojiOf } from "./emoji.js";

/** @param {string} name */
export const isEmoji = (name) => Boolean(emojiOf(name) ?? customEmoji(name));

/** A canvas takes the first frame of an animation. The hidden image stays, for copied text. @param {Event} event */
function holdStill({ target }) {
  const image = /** @type {HTMLImageElement} */ (target);
  const size = { width: image.naturalWidth, height: image.naturalHeight };
  const canvas = Object.assign(/** @type {HTMLCanvasElement} */ (image.nextSibling), size);
  canvas.getContext("2d")?.drawImage(image, 0, 0);
}

/** A name that no emoji has stays text, with its colons. @param {{ name: string }} props */
export function Emoji({ name }) {
  const [broken, setBroken] = useState("");
  const title = `:${name}:`;
  const standard = emojiOf(name);
  if (standard) return h("span", { class: "emoji", title }, standard);
  const src = customEmoji(name);
  if (!src || src === broken) return title;
  const isStill = prefersReducedMotion();
  return h(
    "span",
    { class: "emoji custom", title },
    h("img", { loading: "lazy", src, alt: title, onLoad: isStill && holdStill, onError: () => setBroken(src) }),
    isStill && h("canvas", { "aria-hidden": true }),
  );
}
