// How the page presents a file: its kind, its size in words, and its box.

import { urlOf } from "../../api/client.js";

/** @typedef {{ id: string, name: string, type: string, size: number, width?: number | null, height?: number | null }} Attached */

/** The largest box of an image in a message. */
export const BOX = { width: 340, height: 300 };
// Decoding a larger image can end the tab. Release 0.2.0 stored sizes of any magnitude.
const PIXELS_MAX = 64_000_000;
const UNITS = ["B", "kB", "MB", "GB"];
// The gateway serves only these types as audio or video.
const VIDEO = /^video\/(mp4|x-m4v|webm|ogg|quicktime)$/i;
const AUDIO = /^audio\/(mpeg|mp[34]|(x-)?(m4a|wav|flac)|aac|ogg|opus|webm|(vnd\.)?wave|vnd\.dlna\.adts)$/i;

/** @param {number} bytes */
export function showSize(bytes) {
  const step = UNITS.findIndex((_, step) => bytes < 999.5 * 1_000 ** step || step === UNITS.length - 1);
  const count = bytes / 1_000 ** step;
  return `${count.toFixed(step >= 2 && count < 9.95 ? 1 : 0)} ${UNITS[step]}`;
}

/** "PDF · 184 kB" @param {{ name: string, size: number }} file */
export function showFacts({ name, size }) {
  const extension = /.\.([a-z0-9]{1,5})$/i.exec(name)?.[1].toUpperCase();
  return extension ? `${extension} · ${showSize(size)}` : showSize(size);
}

/** @param {Attached} file */
export function kindOf({ type, width, height }) {
  if (width && height) return width * height <= PIXELS_MAX ? "image" : "other";
  return VIDEO.test(type) ? "video" : AUDIO.test(type) ? "audio" : "other";
}

/**
 * The size of an image within a box. It never grows.
 * @param {{ width?: number | null, height?: number | null }} image
 * @param {{ width: number, height: number }} box
 */
export function fit(image, box) {
  const [width, height] = [image.width ?? 1, image.height ?? 1];
  const scale = Math.min(1, box.width / width, box.height / height);
  return { width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)) };
}

/** @param {string} id */
export const contentPath = (id) => `/v1/files/${id}`;

/** The gateway answers with the image itself if it has no thumbnail. @param {string} id */
export const thumbnailPath = (id) => `${contentPath(id)}/thumbnail`;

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
