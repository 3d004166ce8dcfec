// Cuts a photo to the square in its middle, and scales it down to a profile picture.

import { t } from "../../lib/language.js";

const SIDE = 256;
const BYTES_MAX = 128 * 1024;
const FILE_BYTES_MAX = 50 * 1024 * 1024;

/** @param {HTMLCanvasElement} canvas @param {string} type @returns {Promise<Blob | null>} */
const encode = (canvas, type) => new Promise((done) => canvas.toBlob(done, type, 0.88));

/** The result has none of the photo's metadata, such as the place where it was taken. @param {File} file */
export async function square(file) {
  if (file.size > FILE_BYTES_MAX) {
    throw new Error(t("{file} is larger than 50 MB. Choose a smaller picture.", { file: file.name }));
  }
  const photo = await createImageBitmap(file).catch(() => null);
  if (!photo) {
    throw new Error(
      t("Your browser cannot read {file} as a picture. Choose a PNG, JPEG, WebP or GIF file.", { file: file.name }),
    );
  }
  const canvas = Object.assign(document.createElement("canvas"), { width: SIDE, height: SIDE });
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  const side = Math.min(photo.width, photo.height);
  // JPEG would show transparent parts in black.
  Object.assign(context, { fillStyle: "#fff", imageSmoothingQuality: "high" }).fillRect(0, 0, SIDE, SIDE);
  context.drawImage(photo, (photo.width - side) / 2, (photo.height - side) / 2, side, side, 0, 0, SIDE, SIDE);
  photo.close();
  const picture = await encode(canvas, "image/jpeg");
  if (!picture || picture.size > BYTES_MAX) {
    throw new Error(t("{file} could not be scaled down. Choose another picture.", { file: file.name }));
  }
  return picture;
}
