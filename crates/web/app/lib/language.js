// The web app's language, and its texts. The English text is the key. `docs/internals/web-app.md` has the rules for texts.
// This module waits for the translations, so every other module can translate at its top level.

/** @import { Child } from "./dom.js" */
/** @typedef {Record<string, string | number>} Values */
/** A function stands for a tag. @typedef {Record<string, Child | ((children: Child[]) => Child)>} RichValues */

export const LANGUAGES = ["en", "de", "fr", "es", "ja"];
export const PSEUDO = "en-XA";
const TIMEOUT_MS = 4_000;

/** Unit tests have no page, and are English on every machine. */
const root = globalThis.document?.documentElement;
const preferred = root ? navigator.languages : [];

export const browserLanguage = preferred.map((tag) => tag.split("-")[0]).find((tag) => LANGUAGES.includes(tag)) ?? "en";

/** @type {Record<string, any>} */
let texts = {};
let stretch = (/** @type {string} */ text) => text;

async function load() {
  let tag = browserLanguage;
  try {
    const choice = root && JSON.parse(localStorage.getItem("lockstep:language") ?? "null");
    if (choice === PSEUDO || LANGUAGES.includes(choice)) tag = choice;
  } catch {
    // The storage is disabled.
  }
  if (tag === PSEUDO) stretch = (await import("./pseudo.js")).stretch;
  else if (tag !== "en") {
    const address = new URL(`../languages/${tag}.json`, import.meta.url);
    const response = await fetch(address, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (!response.ok) return "en";
    texts = { ...await response.json() };
  }
  return tag;
}

/** The language that the web app shows. It changes only with a reload. */
export const language = await load().catch(() => "en");
if (root) root.lang = language;

const base = language.split("-")[0];
/** For `Intl`: the browser's regional variant of the language. The pattern keeps out tags that `Intl` refuses. */
export const locale = preferred.find((tag) => tag.match(/^([a-z]+)(-[A-Z]{2}|-\d{3})?$/)?.[1] === base) ??
  (base === "en" ? "en-GB" : base);

/** @type {Intl.PluralRules | undefined} */
let rules;

/** Weblate writes "" for a missing form, and a string for a language with one form. @type {(key: string, count?: number, one?: string) => string} */
function find(key, count, one = key) {
  const entry = texts[key];
  const form = entry && count !== undefined && entry[(rules ??= new Intl.PluralRules(language)).select(count)];
  return [form, entry?.other, entry].find((text) => text && typeof text === "string") ??
    stretch((count === 1 ? one : key).replace(/\|[a-z][a-z ]*$/, ""));
}

/** @param {string} text @param {Values} [values] */
const fill = (text, values) => values ? text.replace(/\{(\w+)\}/g, (all, name) => `${values[name] ?? all}`) : text;

/** Only the text is parsed, and never a value. @param {string} text @param {RichValues} values @returns {Child[]} */
function build(text, values) {
  /** @type {Child[]} */
  const children = [];
  let end = 0;
  for (const { 0: all, 1: tag, 2: inner, 3: name, index } of text.matchAll(/<(\w+)>(.*?)<\/\1>|\{(\w+)\}/gs)) {
    const value = Object.hasOwn(values, tag ?? name) ? values[tag ?? name] : all;
    children.push(text.slice(end, index), typeof value === "function" ? value(build(inner ?? "", values)) : value);
    end = index + all.length;
  }
  return [...children, text.slice(end)].filter((child) => child !== "");
}

/** "1,234". @param {number} number @param {Intl.NumberFormatOptions} [options] */
export const showNumber = (number, options) => number.toLocaleString(locale, options);

/** For a badge. */
export const showCapped = (/** @type {number} */ count) => count > 99 ? "99+" : count;

/** A text with `{name}` for each value. An end such as `|state` tells equal words apart. @param {string} text @param {Values} [values] */
export const t = (text, values) => fill(find(text), values);

/** A text that depends on a number, which fills `{count}`. @param {number} count @param {string} one @param {string} many @param {Values} [values] */
export const plural = (count, one, many, values) =>
  fill(find(many, count, one), { count: showNumber(count), ...values });

/** Like `t`, but gives children for `h`. A value may be a node, and `<b>…</b>` calls the value `b`. @param {string} text @param {RichValues} values */
export const rich = (text, values) => build(find(text), values);

/** `plural` and `rich` in one. @param {number} count @param {string} one @param {string} many @param {RichValues} values */
export const richPlural = (count, one, many, values) =>
  build(find(many, count, one), { count: showNumber(count), ...values });

/** @type {Intl.ListFormat | undefined} */
let lists;

/** "Ann, Tom and 3 more". @param {string[]} names @param {number} [count] of all, if `names` has only the first ones */
export function listed(names, count = names.length) {
  const more = count > names.length
    ? [plural(count - names.length, "{count} more", "{count} more|last in a list")]
    : [];
  // British lists have no comma before "and".
  return (lists ??= new Intl.ListFormat(base === "en" ? "en-GB" : locale)).format([...names, ...more]);
}

/** @type {Intl.ListFormat | undefined} */
let commas;

/** "Ann, Tom, Maria". @param {string[]} names */
export const enumerated = (names) => (commas ??= new Intl.ListFormat(base, { style: "narrow" })).format(names);
