// Makes the name and the picture of a new emoji out of a file.

import { t } from "../lib/language.js";
import { isEmojiName, normalName } from "../text/emoji-names.js";
import { fit, showSize } from "../views/files/describe.js";

// The gateway's limits.
const BYTES_MAX = 128 * 1024;
const SIDE_MAX = 1_024;

const FILE_BYTES_MAX = 50_000_000;
/** A PNG of this size always stays below `BYTES_MAX`. */
const BOX = { width: 128, height: 128 };
const STORED_TYPES = /^image\/(png|jpeg|gif|webp)$/;

/** "Party Parrot" gives "party_parrot". It is empty if no letter is allowed. @param {string} text */
export function toName(text) {
  const allowed = [...normalName(text)].filter((sign) => /[\s.]/.test(sign) || isEmojiName(sign));
  return allowed.join("").trim().replace(/[\s.]/g, "_");
}

/** @param {{ name: string }} file */
export const nameOfFile = ({ name }) => toName(name.replace(/\.[^.]*$/, ""));

/** Whether a GIF, a PNG or a WebP has several frames. @param {Uint8Array} bytes */
export function isAnimated(bytes) {
  const head = new TextDecoder("latin1").decode(bytes.subarray(0, 4_096));
  if (head.startsWith("RIFF")) return head.startsWith("VP8X", 12) && Boolean(bytes[20] & 2);
  if (!head.startsWith("GIF8")) return head.startsWith("PNG", 1) && head.split("IDAT")[0].includes("acTL");
  // Each frame of a GIF begins with a control block of eight bytes.
  const isFrame = (/** @type {number} */ byte, /** @type {number} */ at) =>
    byte === 0x21 && bytes[at + 1] === 0xf9 && bytes[at + 2] === 4 && bytes[at + 7] === 0;
  return bytes.findIndex(isFrame) !== bytes.findLastIndex(isFrame);
}

/** @param {ImageBitmap} image @returns {Promise<Blob>} */
function shrunk(image) {
  const canvas = Object.assign(document.createElement("canvas"), fit(image, BOX));
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  context.imageSmoothingQuality = "high";
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  return new Promise((done, fail) =>
    canvas.toBlob((blob) => blob ? done(blob) : fail(new Error(t("It cannot be shrunk."))))
  );
}

/** A large still picture is shrunk. An animation stays as it is, or is refused with a sentence. @param {File} file */
export async function pictureOf(file) {
  if (file.size > FILE_BYTES_MAX) throw new Error(t("It is larger than {size}.", { size: showSize(FILE_BYTES_MAX) }));
  const image = await createImageBitmap(file).catch(() => null);
  if (!image) throw new Error(t("It is no picture. Choose a PNG, JPEG, GIF or WebP file."));
  try {
    const side = Math.max(image.width, image.height);
    const isSmall = file.size <= BYTES_MAX;
    if (!isAnimated(new Uint8Array(await file.arrayBuffer()))) {
      return isSmall && side <= 2 * BOX.width && STORED_TYPES.test(file.type) ? file : await shrunk(image);
    }
    const size = Math.ceil(file.size / 1024);
    if (!isSmall) throw new Error(t("An animation may have 128 KiB. This one has {size} KiB.", { size }));
    if (side > SIDE_MAX) {
      throw new Error(t("An animation may have 1,024 pixels a side. This one has {pixels}.", { pixels: side }));
    }
    return file;
  } finally {
    image.close();
  }
}
