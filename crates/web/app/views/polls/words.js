// Reads the words of /poll, and checks the options before a poll goes into the outbox.

import { t } from "../../lib/language.js";

export const OPTIONS_MAX = 10;
export const OPTION_CHARS_MAX = 80;

const QUOTED = /["“„«「]([^"“”»」]*)["“”»」]/g;
/** A setting of Mattermost's Matterpoll. Phones turn two hyphens into a dash. */
const FLAG = /^(?:--|[–—])[a-z]/;

/** The parts stand in quotes, or on lines of their own. The first is the question. @param {string} words */
export function readPoll(words) {
  const unquoted = words.replace(QUOTED, " ").split(/[\s,;，、]+/).filter(Boolean);
  const isQuoted = unquoted.every((word) => FLAG.test(word));
  const parts = isQuoted ? [...words.matchAll(QUOTED)].map(([, part]) => part) : words.split("\n");
  const [question = "", ...options] = tidied(parts);

  const flags = isQuoted ? unquoted.map((flag) => flag.replace(/^[-–—]+/, "")) : [];
  const multiple = flags.some((flag) => /^votes=\d+$/.test(flag) && flag !== "votes=1");
  return { question, options, multiple, anonymous: flags.includes("anonymous") };
}

/** A pasted cell of a table brings a tab, which the server refuses. @param {string[]} texts */
export const tidied = (texts) => texts.map((text) => text.replace(/\p{Cc}+/gu, " ").trim()).filter(Boolean);

/** @param {string} question @param {string[]} options */
export function faultOf(question, options) {
  if (!question.trim()) return t("Enter a question.");
  if (options.length < 2 || options.length > OPTIONS_MAX) return t("Enter 2 to 10 options.");
  if (new Set(options).size < options.length) return t("Two options are the same. Change one of them.");
  if (options.some((option) => [...option].length > OPTION_CHARS_MAX)) {
    return t("Shorten each option to 80 characters.");
  }
}
