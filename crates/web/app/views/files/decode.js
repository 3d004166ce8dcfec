// Turns a part of a text file into text, and comma-separated text into rows.

import { language, t } from "../../lib/language.js";

/** The choices of the viewer, by the browser's name for each. */
export const ENCODINGS = {
  "utf-8": "UTF-8",
  "utf-16le": "UTF-16 LE",
  "utf-16be": "UTF-16 BE",
  "windows-1252": t("Western|encoding"),
  "windows-1250": t("Central European|encoding"),
  "windows-1251": t("Cyrillic|encoding"),
  "windows-1256": t("Arabic|encoding"),
  shift_jis: t("Japanese|encoding"),
  "euc-kr": t("Korean|encoding"),
  gb18030: t("Simplified Chinese|encoding"),
  big5: t("Traditional Chinese|encoding"),
};

// deno-lint-ignore no-control-regex
const COLOURS = /\x1b\[[\d;?]*[a-zA-Z]/g;

/** The usual encoding of older files, for each language that does not use the Western one. @type {Record<string, string>} */
const LEGACY = { ja: "shift_jis" };

/** The language's encoding if the bytes are valid in it. @param {Uint8Array} bytes @param {string} tag */
function legacyEncodingOf(bytes, tag) {
  const usual = LEGACY[tag];
  const fits = usual && !new TextDecoder(usual).decode(bytes, { stream: true }).includes("\ufffd");
  return fits ? usual : "windows-1252";
}

/** A guess from the beginning of a file. Null if it is no text. @param {Uint8Array} bytes @param {string} [tag] of the reader's language */
export function encodingOf(bytes, tag = language) {
  const mark = bytes[0] << 8 | bytes[1];
  if (mark === 0xfffe) return "utf-16le";
  if (mark === 0xfeff) return "utf-16be";
  if (bytes.subarray(0, 8_192).includes(0)) return null;
  // A log in UTF-8 may have a few broken bytes.
  const foreign = new TextDecoder().decode(bytes, { stream: true }).match(/\P{ASCII}/gu) ?? [];
  return 2 * foreign.filter((sign) => sign === "\ufffd").length > foreign.length
    ? legacyEncodingOf(bytes, tag)
    : "utf-8";
}

/**
 * The text, without a terminal's colours. A line that the part has cut is left out, unless it is a large share of it.
 * @param {Uint8Array} bytes @param {string} encoding @param {"start" | "end"} [cutAt]
 */
export function textOf(bytes, encoding, cutAt) {
  const decoded = new TextDecoder(encoding).decode(bytes, { stream: cutAt === "end" });
  const text = decoded.replace(COLOURS, "").replace(/\r\n?/g, "\n");
  const [first, last] = [text.indexOf("\n"), text.lastIndexOf("\n")];
  if (cutAt === "start" && first < text.length / 2) return text.slice(first + 1);
  return cutAt === "end" && last > text.length / 2 ? text.slice(0, last + 1) : text;
}

/** The sign that the first line has most often outside quotes. @param {string} text */
function separatorOf(text) {
  const line = text.replace(/"[^"]*"/g, "").split("\n", 1)[0];
  return [",", ";", "\t"].sort((a, b) => line.split(b).length - line.split(a).length)[0];
}

/** Reads RFC 4180. A quote that is out of place stays text. @param {string} text @param {number} rowsMax */
export function rowsOf(text, rowsMax) {
  const separator = separatorOf(text);
  const field = new RegExp(`(?:"([^"]*(?:""[^"]*)*)"|([^${separator}\\n]*))(${separator}|\\n|$)`, "y");
  /** @type {string[][]} */
  const rows = [];
  while (field.lastIndex < text.length && rows.length < rowsMax) {
    const row = [];
    for (let end = separator; end === separator;) {
      const [, quoted, plain = "", next = ""] = field.exec(text) ?? [];
      row.push(quoted?.replaceAll('""', '"') ?? plain);
      end = next;
    }
    rows.push(row);
  }
  return rows;
}
