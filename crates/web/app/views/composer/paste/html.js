// Reads a clipboard's HTML into plain objects, in linear time. Nothing of it reaches the document.
//
// The content security policy forbids the browser's own parser.

/** @typedef {{ name: string, attributes: Map<string, string>, style: Map<string, string>, children: (Tag | string)[] }} Tag */

const LENGTH_MAX = 4_000_000;
const TAGS_MAX = 50_000;
const DEPTH_MAX = 100;
/** Each tag reads the rules of its classes again. */
const RULES_LENGTH_MAX = 1_000;

const TOKEN =
  /<!--[^]*?(?:-->|$)|<[!?][^>]*>?|<(style|script|title|xml)\b[^>]*>?([^]*?)(?:<\/\1>|$)|<(\/?)([a-z][\w:-]*)((?:[^>"']+|"[^"]*"|'[^']*'|["']){0,400})>?|([^<]+|<)/gi;
const ATTRIBUTE = /([^\s=]+)\s*(?:=\s*(?:"([^"]*)"|'([^']*)'|(\S*)))?/g;
const EMPTY = /^(?:area|base|br|col|embed|hr|img|input|link|meta|source|track|wbr)$/;
/** A tag ends these open tags, whose end tags are optional. */
const ENDS = new Map(
  Object.entries({ p: /^p$/, li: /^(p|li)$/, td: /^(p|t[dh])$/, th: /^(p|t[dh])$/, tr: /^(p|t[dhr])$/ }),
);
/** A copied part of a table may lack the tags around it. */
const PARENTS = new Map(Object.entries({ td: "tr", th: "tr", tr: "table" }));

const ENTITY = /&(?:#(\d{1,6})|#x([\da-f]{1,5})|([a-z]\w{1,30}));/gi;
/** Browsers and office programs write all other characters as they are. */
const NAMED = new Map(Object.entries({ amp: "&", lt: "<", gt: ">", quot: '"', apos: "'", nbsp: "\u00a0" }));

/** @param {string} html */
const decoded = (html) =>
  html.replace(ENTITY, (found, decimal, hex, name) => {
    if (name) return NAMED.get(name) ?? found;
    const letter = String.fromCodePoint(hex ? parseInt(hex, 16) : Number(decimal));
    return /[\0\p{Cs}]/u.test(letter) ? "\ufffd" : letter;
  });

/** @param {string} text */
const hasUnknownEntity = (text) => [...text.matchAll(ENTITY)].some(({ 3: name }) => name && !NAMED.has(name));

/** Excel keeps the formats of its cells in rules for single classes. @param {string} sheet @param {Map<string, string>} rules */
function addRules(sheet, rules) {
  for (const rule of sheet.replace("<!--", "").split("}")) {
    const [, name, declarations] = /^\s*\w*\.([\w-]+)\s*\{([^]*)/.exec(rule) ?? [];
    if (name) rules.set(name, declarations.slice(0, RULES_LENGTH_MAX));
  }
}

/** @param {string} name @param {string} source its attributes @param {Map<string, string>} rules @returns {Tag} */
function tagOf(name, source, rules) {
  const attributes = new Map();
  for (const [, key, double, single, bare] of source.matchAll(ATTRIBUTE)) {
    attributes.set(key.toLowerCase(), decoded(double ?? single ?? bare ?? ""));
  }

  const style = new Map();
  const declarations = `${rules.get(attributes.get("class")) ?? ""};${attributes.get("style") ?? ""}`;
  for (const declaration of declarations.toLowerCase().split(";")) {
    const [key, value] = declaration.split(":", 2);
    if (value && /font|text-[ad]|white|list|margin|display|vertical|clip/.test(key)) {
      style.set(key.trim(), value.trim());
    }
  }
  return { name, attributes, style, children: [] };
}

/** The root, or undefined if the HTML exceeds a limit or cannot be read whole. @param {string} html */
export function treeOf(html) {
  if (html.length > LENGTH_MAX) return undefined;
  /** @type {Map<string, string>} */
  const rules = new Map();
  const root = tagOf("", "", rules);
  /** The innermost comes first. */
  const open = [root];
  let count = 0;
  let ends = 0;

  /** @param {string} name @param {string} attributes */
  function begin(name, attributes) {
    while (ENDS.get(name)?.test(open[0].name)) open.shift();
    const parent = PARENTS.get(name);
    if (parent && !open.some((tag) => tag.name === parent)) begin(parent, "");

    const tag = tagOf(name, attributes, rules);
    open[0].children.push(tag);
    if (!EMPTY.test(name) && !/(?:^|["'\s])\/$/.test(attributes)) open.unshift(tag);
  }

  for (const [, unseen, content, slash, written, attributes, text] of html.matchAll(TOKEN)) {
    const name = written?.toLowerCase();
    if (unseen?.toLowerCase() === "style") addRules(content, rules);
    else if (text) open[0].children.push(decoded(text));
    else if (slash) open.splice(0, open.findIndex((tag) => tag.name === name) + 1);
    else if (name) begin(name, attributes);

    if (slash) ends += 1;
    else count += 1;
    if (Math.max(count, ends) > TAGS_MAX || open.length > DEPTH_MAX || (text && hasUnknownEntity(text))) {
      return undefined;
    }
  }
  return root;
}

/** The outermost tags below a tag that pass a test. @param {Tag} tag @param {(tag: Tag) => boolean} isWanted @returns {Tag[]} */
export const tagsIn = (tag, isWanted) =>
  tag.children.flatMap((child) => typeof child === "string" ? [] : isWanted(child) ? child : tagsIn(child, isWanted));

/** @param {Tag | string} node @returns {string} */
export const textIn = (node) => typeof node === "string" ? node : node.children.map(textIn).join("");

/** An attribute as a whole number. @param {Tag} tag @param {string} name */
export function numberOf(tag, name) {
  const value = tag.attributes.get(name) ?? "";
  return /^-?\d{1,9}$/.test(value) ? Number(value) : undefined;
}
