// Shows a text file or a PDF over the whole window. Text stays text, and a PDF goes to the browser's own viewer.
//
// The frame for PDFs has no `sandbox`, which would leave WebKit's viewer empty.

import { urlOf } from "../../api/client.js";
import { Highlighted } from "../../highlight/code.js";
import { h } from "../../lib/dom.js";
import { useEffect, useMemo, useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { encodingOf, ENCODINGS, rowsOf, textOf } from "./decode.js";
import { contentPath, kindOf, pdfPath, showFacts, showSize } from "./describe.js";
import { openFrame, ViewerBar } from "./frame.js";
import { readPart } from "./part.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { Attached } from "./describe.js" */

/** @typedef {{ file: Attached, close: () => void }} Props */
/** @typedef {{ bytes: Uint8Array, type: string | null }} Part */

const TEXT_BYTES_MAX = 200_000;
const ROWS_MAX = 500;
const COLUMNS_MAX = 40;
/** Viewers look for a PDF's mark within this many bytes. */
const PDF_HEAD_BYTES = 1_024;
const NOT_LOADED = t("This file cannot be loaded. It may have been deleted.");

/** Undefined while the part loads, and null after a failure. @param {string} path @param {number} start @param {number} end */
function usePart(path, start, end) {
  const [read, setRead] = useState(/** @type {{ end: number, part: Part | null } | undefined} */ (undefined));
  useEffect(() => {
    const reading = new AbortController();
    readPart(path, start, end, reading.signal).catch(() => null)
      .then((part) => reading.signal.aborted || setRead({ end, part }));
    return () => reading.abort();
  }, [end]);
  return read?.end === end ? read.part : undefined;
}

/** @param {Part | null | undefined} part @param {string} unfit the reason for a part that has loaded */
const notice = (part, unfit) =>
  part === undefined
    ? h("p", { class: "notice muted late" }, t("Loading…"))
    : h("p", { class: "notice", role: "alert" }, part ? unfit : NOT_LOADED);

/** @param {Child} content */
const paper = (content) =>
  h("div", { class: "paper", role: "group", "aria-label": t("Content"), tabindex: 0, autofocus: true }, content);

/** @param {Props} props */
function Pdf({ file, close }) {
  const part = usePart(pdfPath(file.id), 0, Math.min(file.size, PDF_HEAD_BYTES));
  const isPdf = part?.type === "application/pdf" && new TextDecoder().decode(part.bytes).includes("%PDF-");
  const frame = isPdf && h("iframe", { src: urlOf(pdfPath(file.id)), title: file.name });
  return [
    h(ViewerBar, { file, facts: showFacts(file), close }),
    paper(frame || notice(part, t("This file is no PDF. Download it to open it."))),
  ];
}

/** @param {{ text: string }} props */
function Rows({ text }) {
  const [head = [], ...rows] = useMemo(() => rowsOf(text, ROWS_MAX + 2), [text]);
  /** @param {string[]} cells @param {string} tag */
  const row = (cells, tag) =>
    h("tr", null, cells.slice(0, COLUMNS_MAX).map((cell) => h(cell ? tag : "td", { dir: "auto" }, cell)));
  const isCut = rows.length > ROWS_MAX || [head, ...rows].some((cells) => cells.length > COLUMNS_MAX);
  const body = rows.slice(0, ROWS_MAX).map((cells) => row(cells, "td"));
  return [
    h("table", null, h("thead", null, row(head, "th")), h("tbody", null, body)),
    isCut &&
    h(
      "p",
      { class: "meta rest" },
      t("The table shows at most {rows} rows and {columns} columns.", { rows: ROWS_MAX, columns: COLUMNS_MAX }),
    ),
  ];
}

/** @param {string} value @param {(encoding: string) => void} choose */
const encodings = (value, choose) =>
  h(
    "select",
    {
      class: "button",
      "aria-label": t("Encoding"),
      value,
      onChange: (/** @type {any} */ event) => choose(event.target.value),
    },
    // The gateway may name an encoding that the list lacks.
    Object.entries(value in ENCODINGS ? ENCODINGS : { ...ENCODINGS, [value]: value.toUpperCase() }).map((
      [value, label],
    ) => h("option", { value }, label)),
  );

/** @param {string} label @param {boolean} isOn @param {(isOn: boolean) => void} set */
const toggle = (label, isOn, set) =>
  h("button", { type: "button", class: "chip", "aria-pressed": isOn, onClick: () => set(!isOn) }, label);

/** A part at the end begins at an even place, for UTF-16. @param {number} size @param {boolean} isAtEnd */
const rangeOf = (size, isAtEnd) =>
  isAtEnd ? [size - TEXT_BYTES_MAX + size % 2, size] : [0, Math.min(size, TEXT_BYTES_MAX)];

/** @param {Props} props */
function Plain({ file, close }) {
  const language = file.name.split(".").at(-1)?.toLowerCase();
  const isLong = file.size > TEXT_BYTES_MAX;
  const hasRows = language === "csv" || language === "tsv";
  const [isAtEnd, setAtEnd] = useState(false);
  const [wantsTable, setTable] = useState(hasRows);
  const [chosen, choose] = useState("");
  const [start, end] = rangeOf(file.size, isAtEnd);
  const part = usePart(contentPath(file.id), start, end);
  const encoding = chosen || (part ? encodingOf(part) : "utf-8");
  const cutAt = !isLong ? undefined : isAtEnd ? "start" : "end";
  const text = useMemo(() => part ? textOf(part.bytes, encoding, cutAt) : null, [part, encoding]);
  const isBinary = !chosen && text?.slice(0, 8_192).includes("\0");
  const showEnd = (/** @type {boolean} */ isOn) => {
    // Only the beginning has the mark of UTF-16.
    if (encoding.startsWith("utf-16")) choose(encoding);
    setAtEnd(isOn);
  };
  const ref = (/** @type {HTMLElement | null} */ end) => isAtEnd && queueMicrotask(() => end?.scrollIntoView(false));
  const content = text === null || isBinary
    ? notice(part, t("This file is no text. Download it to open it."))
    : wantsTable && !isAtEnd
    ? h(Rows, { text })
    : h("pre", { ref }, h("code", null, h(Highlighted, { code: text || t("The file is empty."), language })));
  const size = showSize(TEXT_BYTES_MAX);
  const extent = isLong ? ` · ${isAtEnd ? t("The last {size}", { size }) : t("The first {size}", { size })}` : "";
  return [
    h(ViewerBar, { file, facts: showFacts(file) + extent, close }),
    paper(content),
    h(
      "div",
      { class: "row viewer-foot" },
      hasRows && !isAtEnd && toggle(t("Table"), wantsTable, setTable),
      isLong && toggle(t("Show the end"), isAtEnd, showEnd),
      encodings(encoding, choose),
    ),
  ];
}

/** @param {Attached} file */
export const openDocument = (file) =>
  openFrame(
    t("File viewer"),
    (close) => h("div", { class: "viewer-frame" }, h(kindOf(file) === "pdf" ? Pdf : Plain, { file, close })),
  );
