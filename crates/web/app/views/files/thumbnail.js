// Makes the thumbnail of an image in the browser, because no process of the cluster decodes images.

import { BOX, cropOf, fit, isTall } from "./describe.js";

/** @typedef {{ preview: HTMLCanvasElement, blob: Blob | null }} Thumbnail */

const SHARP_BOX = { width: 2 * BOX.width, height: 2 * BOX.height };
// The gateway's limit.
const BYTES_MAX = 256 * 1024;
const QUALITY = 0.85;

/** A decoded photo takes 50 MB or more, so they are decoded one at a time. @type {Promise<unknown>} */
let queue = Promise.resolve();

/** @param {HTMLCanvasElement} canvas @param {string} type @returns {Promise<Blob | null>} */
const encode = (canvas, type) => new Promise((done) => canvas.toBlob(done, type, QUALITY));

/** @param {File} file @returns {Promise<Thumbnail>} */
async function make(file) {
  const image = await createImageBitmap(file);
  const preview = Object.assign(document.createElement("canvas"), fit(cropOf(image), SHARP_BOX));
  const context = /** @type {CanvasRenderingContext2D} */ (preview.getContext("2d"));
  context.imageSmoothingQuality = "high";
  // The rest of a tall image falls below the canvas.
  context.drawImage(
    image,
    0,
    0,
    preview.width,
    isTall(image) ? preview.width * image.height / image.width : preview.height,
  );
  const isSmall = preview.width === image.width && file.size <= BYTES_MAX;
  image.close();
  // A thumbnail would stop the animation of a GIF.
  if (isSmall || file.type === "image/gif") return { preview, blob: null };
  // Safari cannot write WebP, and makes a PNG instead. JPEG has no transparency, so it is only for photos.
  const blob = await encode(preview, file.type === "image/jpeg" ? file.type : "image/webp");
  return { preview, blob: blob && blob.size <= BYTES_MAX && blob.size < file.size ? blob : null };
}

/** Null for a file that is no image, or that the browser cannot decode. @param {File} file */
export function thumbnailOf(file) {
  if (!/^image\/(png|jpeg|gif|webp)$/.test(file.type)) return Promise.resolve(null);
  const made = queue.then(() => make(file)).catch(() => null);
  queue = made;
  return made;
}
