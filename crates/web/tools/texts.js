// Collects the texts of the web app and of the gateway's pushes and mails into `app/languages/en.json`, and removes
// dead keys from the translations. With `--where`, it only prints each text with its place.

import { readdirSync, readFileSync, writeFileSync } from "node:fs";

const CRATES = new URL("../../", import.meta.url);
const FOLDER = new URL("web/app/languages/", CRATES);

const LITERAL = String.raw`\s*("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*')\s*`;
const ONE_TEXT = new RegExp(`^${LITERAL}[,)]`);
const TWO_TEXTS = new RegExp(`^${LITERAL},${LITERAL}[,)]`);
const PAGE_CALL = /(?<![\w$]|[^.]\.)(?:t|rich|(plural|richPlural))\(/g;
const GATEWAY_CALL = /\blanguage\s*\.(?:text|(plural))\(/g;
const COMMENT = /^[ \t]*(?:\/\/.*|\/\*[^]*?\*\/)/gm;

const fileOf = (tag) => new URL(`${tag}.json`, FOLDER);
export const readLanguage = (tag) => JSON.parse(readFileSync(fileOf(tag), "utf8"));
export const translations = () =>
  readdirSync(FOLDER).filter((name) => /(?<!^en)\.json$/.test(name)).map((name) => name.slice(0, -5)).sort();

const ESCAPES = { n: "\n", t: "\t", r: "\r" };
const unquote = (literal) =>
  literal.slice(1, -1).replace(
    /\\(?:u\{(\w+)\}|u(\w{4})|x(\w\w)|(.))/g,
    (_, a, b, c, sign) => sign ? ESCAPES[sign] ?? sign : String.fromCodePoint(parseInt(a ?? b ?? c, 16)),
  );

function afterFirstArgument(code) {
  let depth = 0;
  for (const { 0: token, index } of code.matchAll(/"(?:[^"\\\n]|\\.)*"|[()[\]{},]/g)) {
    if ("([{".includes(token)) depth += 1;
    else if (")]}".includes(token)) depth -= 1;
    else if (token === "," && !depth) return code.slice(index + 1);
  }
  return "";
}

/** The texts of one file. Only a plural has `one`. */
export function textsIn(source, path) {
  const code = source.replace(COMMENT, (comment) => comment.replace(/.+/g, ""));
  return [...code.matchAll(path.endsWith(".rs") ? GATEWAY_CALL : PAGE_CALL)].map(({ 0: call, 1: isPlural, index }) => {
    const place = `${path}:${code.slice(0, index).split("\n").length}`;
    const rest = code.slice(index + call.length);
    const found = isPlural ? afterFirstArgument(rest).match(TWO_TEXTS) : rest.match(ONE_TEXT);
    if (!found) throw new Error(`${place}: the text must be a plain literal on one line.`);
    return { place, key: unquote(found.at(-1)), one: isPlural && unquote(found[1]) };
  });
}

function allTexts() {
  const below = (folder, wanted) =>
    readdirSync(new URL(folder, CRATES), { recursive: true }).filter((name) => wanted.test(name)).sort()
      .flatMap((name) => textsIn(readFileSync(new URL(folder + name, CRATES), "utf8"), `crates/${folder}${name}`));
  const ofServer = ["jobs", "gateway", "api", "alerts"].flatMap((name) => below(`${name}/src/`, /\.rs$/));
  return [...below("web/app/", /^(?!vendor\/).*(?<!\.test)\.js$/), ...ofServer];
}

const withoutContext = (text) => text.replace(/\|[a-z][a-z ]*$/, "");
const written = (entries) =>
  `${JSON.stringify(Object.fromEntries(entries.sort(([a], [b]) => a < b ? -1 : 1)), null, 2)}\n`;

/** The content of `en.json`. */
export function english(texts = allTexts()) {
  const first = new Map();
  for (const text of texts) {
    const other = first.get(text.key) ?? text;
    if (other.one !== text.one) throw new Error(`${text.place}: "${text.key}" has another singular at ${other.place}.`);
    first.set(text.key, other);
  }
  const valueOf = ({ key, one }) =>
    one ? { one: withoutContext(one), other: withoutContext(key) } : withoutContext(key);
  return written([...first].map(([key, text]) => [key, valueOf(text)]));
}

/** The placeholders and the whole tags of a text, as a sorted list. */
function marksOf(text) {
  const tags = (part) =>
    [...part.matchAll(/<(\w+)>(.*?)<\/\1>|<\/?\w+>/gs)]
      .flatMap(([all, name, inner]) => name ? [`<${name}>…</${name}>`, ...tags(inner)] : [all]);
  return [...new Set([...text.match(/\{\w+\}/g) ?? [], ...tags(text)])].sort();
}

/** The faults of one translation. Weblate writes a string for a language with one form, and "" for a missing form. */
export function faultsOf(tag, source, entry) {
  const rules = new Intl.PluralRules(tag);
  const usual = Array.from({ length: 200 }, (_, count) => rules.select(count));
  const isPlural = typeof source !== "string";
  const forms = typeof entry === "string" ? { other: entry } : { ...entry };
  // French and Spanish have a form for millions, for which `other` can stand in.
  const needed = new Set(isPlural ? [...usual, "other"] : ["other"]);
  const known = isPlural ? rules.resolvedOptions().pluralCategories : ["other"];
  const faults = [...needed].filter((name) => !forms[name]).map((name) => `the form "${name}" is missing`);
  for (const [name, text] of Object.entries(forms).filter(([, text]) => text)) {
    const isExactlyOne = name === "one" && usual.filter((one) => one === name).length === 1;
    const marks = (text) => marksOf(text).filter((mark) => !isExactlyOne || mark !== "{count}").join(" ");
    const wanted = marks(isPlural ? source[isExactlyOne ? "one" : "other"] : source);
    if (!known.includes(name) || typeof text !== "string") faults.push(`the form "${name}" is not allowed`);
    else if (marks(text) !== wanted) faults.push(`"${text}" must have exactly: ${wanted || "no placeholder or tag"}`);
  }
  return faults;
}

if (import.meta.main && Deno.args.includes("--where")) {
  for (const { place, key, one } of allTexts()) {
    console.log([place, ...[key, one].filter(Boolean).map((text) => JSON.stringify(text))].join("\t"));
  }
} else if (import.meta.main) {
  writeFileSync(fileOf("en"), english());
  const source = readLanguage("en");
  for (const tag of translations()) {
    const alive = Object.entries(readLanguage(tag)).filter(([key]) => Object.hasOwn(source, key));
    writeFileSync(fileOf(tag), written(alive));
  }
}
