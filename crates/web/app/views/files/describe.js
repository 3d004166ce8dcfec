// How the web app presents a file: its kind, its size in words, and its box.

import { urlOf } from "../../api/client.js";
import { showNumber, t } from "../../lib/language.js";

/** @typedef {{ id: string, name: string, type: string, size: number, width?: number | null, height?: number | null }} Attached */

/** The largest box of an image in a message. */
export const BOX = { width: 340, height: 300 };
// Decoding a larger image can end the tab. Release 0.2.0 stored sizes of any magnitude.
const PIXELS_MAX = 64_000_000;
const UNITS = [t("B|bytes"), t("kB"), t("MB"), t("GB")];
// The gateway serves only these types as audio or video.
const VIDEO = /^video\/(mp4|x-m4v|webm|ogg|quicktime)$/i;
const AUDIO = /^audio\/(mpeg|mp[34]|(x-)?(m4a|wav|flac)|aac|ogg|opus|webm|(vnd\.)?wave|vnd\.dlna\.adts)$/i;
const TEXT =
  /(\.|^)(txt|log|md|[ct]sv|jsonl?|ya?ml|toml|ini|conf|xml|html|css|sql|sh|ps1|diff|patch|[jt]sx?|py|rb|rs|go|java|kt|swift|php|lua|tf|c|cs|cpp|h|dockerfile|makefile)$/i;
const VOICE = /^Voice message \((\d{1,3})m(\d\d)s\)\./;

/** @param {number} bytes */
export function showSize(bytes) {
  const step = UNITS.findIndex((_, step) => bytes < 999.5 * 1_000 ** step || step === UNITS.length - 1);
  const count = bytes / 1_000 ** step;
  const digits = step >= 2 && count < 9.95 ? 1 : 0;
  const number = showNumber(Number(count.toFixed(digits)), { minimumFractionDigits: digits, useGrouping: false });
  return `${number} ${UNITS[step]}`;
}

/** "PDF · 184 kB" @param {{ name: string, size: number }} file */
export function showFacts({ name, size }) {
  const extension = /.\.([a-z0-9]{1,5})$/i.exec(name)?.[1].toUpperCase();
  return extension ? `${extension} · ${showSize(size)}` : showSize(size);
}

/** The length in the name of a voice message, or null for any other name. @param {{ name: string }} file */
export function voiceSeconds({ name }) {
  const parts = VOICE.exec(name);
  return parts && 60 * Number(parts[1]) + Number(parts[2]);
}

/** @param {Attached} file */
export function kindOf(file) {
  const { name, type, width, height } = file;
  if (width && height) return width * height <= PIXELS_MAX ? "image" : "other";
  if (VIDEO.test(type)) return "video";
  if (AUDIO.test(type)) return voiceSeconds(file) ? "voice" : "audio";
  if (type === "application/pdf" || /\.pdf$/i.test(name)) return "pdf";
  return type.startsWith("text/") || TEXT.test(name) ? "text" : "other";
}

/** @typedef {{ width?: number | null, height?: number | null }} Size */

/** A phone's screenshot is not tall, but one of a whole page is. @param {Size} image */
export const isTall = ({ width, height }) => (height ?? 1) > Math.max(2.5 * (width ?? 1), BOX.height);

/** The part of an image that a message shows: the top of a tall one. @param {Size} image */
export const cropOf = (image) =>
  isTall(image) ? { width: image.width, height: Math.max(Math.round(1.25 * (image.width ?? 1)), BOX.height) } : image;

/**
 * The size of an image within a box. It never grows.
 * @param {Size} image
 * @param {{ width: number, height: number }} box
 */
export function fit(image, box) {
  const [width, height] = [image.width ?? 1, image.height ?? 1];
  const scale = Math.min(1, box.width / width, box.height / height);
  return { width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)) };
}

/** @param {string} id */
export const contentPath = (id) => /** @type {const} */ (`/v1/files/${id}`);

/** The gateway responds with the image itself if it has no thumbnail. @param {string} id */
export const thumbnailPath = (id) => /** @type {const} */ (`${contentPath(id)}/thumbnail`);

/** Browsers show this response, and do not save it. @param {string} id */
export const pdfPath = (id) => `${contentPath(id)}/pdf`;

/**
 * The attributes of a link that saves a file. At another machine, browsers ignore `download`, so an image or an error
 * would replace the page.
 * @param {Attached} file
 */
export const downloadOf = ({ id, name }) => ({
  href: urlOf(contentPath(id)),
  download: name,
  target: urlOf("") ? "_blank" : null,
});
