// The edits behind the format buttons and keys. Each takes the text with its selection, and returns one replacement.

import { t } from "../../lib/language.js";
import { fenceFor, LITERAL, withoutGuards } from "../../text/guards.js";

/** @typedef {{ value: string, selectionStart: number, selectionEnd: number }} Field */
/**
 * `text` replaces the range from `from` to `to`. `select` is the selection afterwards; without it, the caret follows
 * the new text.
 * @typedef {{ from: number, to: number, text: string, select?: [number, number] }} Edit
 */

const MARKER = /^( *)(?:([-*•])|(\d{1,9})([.)])) /;
const QUOTED = /^> ?/;

/** @param {string} value @param {number} at */
const lineStart = (value, at) => at ? value.lastIndexOf("\n", at - 1) + 1 : 0;

/** @param {string} value @param {number} at */
const lineEnd = (value, at) => `${value}\n`.indexOf("\n", at);

/**
 * Puts a sign around each selected line, or takes it away. Spaces stay outside, where they keep the sign working.
 * @param {Field} field
 * @param {string} sign
 * @returns {Edit}
 */
export function wrap({ value, selectionStart, selectionEnd }, sign) {
  const selected = value.slice(selectionStart, selectionEnd);
  const inner = selected.trim();
  const from = inner ? selectionStart + selected.indexOf(inner) : selectionEnd;
  const to = from + inner.length;
  if (value[from - 1] === sign && value[to] === sign) {
    return { from: from - 1, to: to + 1, text: inner, select: [from - 1, to - 1] };
  }
  // The second press of the key ends the bold or italic words.
  if (!inner && value[to] === sign) return { from, to: to + 1, text: sign };
  if (!inner.includes("\n")) return { from, to, text: sign + inner + sign, select: [from + 1, to + 1] };
  const lines = inner.split("\n").map((line) => line.replace(/\S(.*\S)?/, (words) => sign + words + sign));
  return { from, to, text: lines.join("\n") };
}

/** @param {string} line @param {RegExp} marker */
function withoutGuardedMarker(line, marker) {
  const unguarded = line.replace(LITERAL, "");
  return marker.test(unguarded) ? unguarded.replace(marker, "") : line;
}

/**
 * Makes the selected lines a list or a quote, or plain again.
 * @param {Field} field
 * @param {"bullets" | "numbers" | "quote"} kind
 * @returns {Edit}
 */
export function markLines({ value, selectionStart, selectionEnd }, kind) {
  const end = selectionEnd > selectionStart && value[selectionEnd - 1] === "\n" ? selectionEnd - 1 : selectionEnd;
  const [from, to] = [lineStart(value, selectionStart), lineEnd(value, end)];
  const lines = value.slice(from, to).split("\n");
  const old = kind === "quote" ? QUOTED : MARKER;
  const own = { bullets: /^ *[-*•] /, numbers: /^ *\d+[.)] /, quote: QUOTED }[kind];
  const isMarked = lines.every((line) => own.test(line));
  const marker = (/** @type {number} */ index) => ({ bullets: "- ", numbers: `${index + 1}. `, quote: "> " })[kind];
  // A pasted list has guarded markers, which give way, too.
  const bare = lines.map((line) => old.test(line) ? line.replace(old, "") : withoutGuardedMarker(line, old));
  const text = bare.map((line, index) => (isMarked ? "" : marker(index)) + line).join("\n");
  return { from, to, text, select: selectionEnd > selectionStart ? [from, from + text.length] : undefined };
}

/** @param {Field} field @returns {Edit} */
export const codeBlock = (field) =>
  replaceWithCode(field, withoutGuards(field.value.slice(field.selectionStart, field.selectionEnd)));

/** Replaces the selection with a code block on lines of its own. @param {Field} field @param {string} code @returns {Edit} */
export function replaceWithCode({ value, selectionStart: from, selectionEnd: to }, code) {
  const open = `${from === lineStart(value, from) ? "" : "\n"}${fenceFor(code)}\n`;
  const close = `\n${fenceFor(code)}${to === lineEnd(value, to) ? "" : "\n"}`;
  return { from, to, text: open + code + close, select: [from + open.length, from + open.length + code.length] };
}

/** Selects the part that is still missing: the label or the address. @param {Field} field @returns {Edit} */
export function link({ value, selectionStart: from, selectionEnd: to }) {
  const selected = value.slice(from, to);
  const sample = t("text|sample label of a link");
  const sampleEnd = from + 1 + sample.length;
  if (/^https?:\/\/\S+$/.test(selected)) {
    return { from, to, text: `[${sample}](${selected})`, select: [from + 1, sampleEnd] };
  }
  const text = `[${selected || sample}](https://)`;
  return { from, to, text, select: selected ? [to + 3, to + 11] : [from + 1, sampleEnd] };
}

/**
 * A new line in a list begins with the next marker. A new line in an empty item ends the list.
 * @param {Field} field
 * @returns {Edit | undefined}
 */
export function continueList({ value, selectionStart: from, selectionEnd: to }) {
  const start = lineStart(value, from);
  const [marker, indent, bullet, number, dot] = value.slice(start, from).match(MARKER) ?? [];
  if (!marker) return undefined;
  if (value.slice(start, lineEnd(value, to)) === marker) return { from: start, to, text: "" };
  return { from, to, text: `\n${indent}${bullet ?? `${Number(number) + 1}${dot}`} ` };
}

/**
 * Replaces the selection by a word, with a space before it where one is missing.
 * @param {Field} field
 * @param {string} word
 * @returns {Edit}
 */
export function insertWord({ value, selectionStart: from, selectionEnd: to }, word) {
  return { from, to, text: /\S/.test(value[from - 1] ?? "") ? ` ${word}` : word };
}

/** Adds lines at the end, so that nothing typed is replaced. @param {string} value @param {string} lines */
export function appendLines(value, lines) {
  return { from: value.length, to: value.length, text: !value || value.endsWith("\n") ? lines : `\n${lines}` };
}
