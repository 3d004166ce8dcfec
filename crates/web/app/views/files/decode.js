// Turns a part of a text file into text, and comma-separated text into rows.
//
// The web app never guesses an encoding. The file or the gateway names it, and the browser's decoder does the rest.

import { t } from "../../lib/language.js";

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

/** `TextDecoder` only skips the mark of its own encoding. @type {[encoding: string, mark: number[]][]} */
const BYTE_ORDER_MARKS = [["utf-8", [0xef, 0xbb, 0xbf]], ["utf-16le", [0xff, 0xfe]], ["utf-16be", [0xfe, 0xff]]];

/**
 * The encoding that the byte order mark names, or else the `charset` of the response's `Content-Type`, or else UTF-8.
 * @param {{ bytes: Uint8Array, type: string | null }} part
 */
export function encodingOf({ bytes, type }) {
  const marked = BYTE_ORDER_MARKS.find(([, mark]) => mark.every((byte, at) => bytes[at] === byte));
  return marked?.[0] ?? /;\s*charset="?([\w-]+)/i.exec(type ?? "")?.[1].toLowerCase() ?? "utf-8";
}

/**
 * The text, without a terminal's colours. A line that the part has cut is left out, unless it is a large part of it.
 * @param {Uint8Array} bytes @param {string} encoding @param {"start" | "end"} [cutAt]
 */
export function textOf(bytes, encoding, cutAt) {
  const decoded = new TextDecoder(encoding).decode(bytes, { stream: cutAt === "end" });
  const text = decoded.replace(COLOURS, "").replace(/\r\n?/g, "\n");
  const [first, last] = [text.indexOf("\n"), text.lastIndexOf("\n")];
  if (cutAt === "start" && first < text.length / 2) return text.slice(first + 1);
  return cutAt === "end" && last > text.length / 2 ? text.slice(0, last + 1) : text;
}

/** The separator that the first line has most often outside quotes. @param {string} text */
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
