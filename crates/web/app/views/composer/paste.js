// Keeps the links of pasted rich text. All else is pasted as the plain text that the clipboard has.
//
// The content security policy forbids the browser's HTML parser, so the links are found by a scan of the tags.

const HTML_LENGTH_MAX = 1_000_000;
const TEXT_LENGTH_MAX = 40_000;
const LINKS_MAX = 100;
const ADDRESS = /^(https?:\/\/|mailto:)\S+$/i;
const ENTITIES = new Map(Object.entries({ amp: "&", lt: "<", gt: ">", quot: '"', apos: "'", nbsp: " " }));

/** @param {string} html */
function decoded(html) {
  return html.replace(/&(?:#(\d{1,6})|#x([\da-f]{1,5})|([a-z]{2,4}));/gi, (found, decimal, hex, name) => {
    return name ? ENTITIES.get(name) ?? found : String.fromCodePoint(hex ? parseInt(hex, 16) : Number(decimal));
  }).replace(/\s+/g, " ");
}

/** Each link, with the number of times that its label stands in the text before it. @param {string} html */
function linksIn(html) {
  const links = [];
  let text = "";
  let address = "";
  let start = 0;
  let isHidden = false;
  for (const [, tag, words] of html.matchAll(/<([^<>]*)>|([^<]+)/g)) {
    if (links.length === LINKS_MAX || text.length > 2 * TEXT_LENGTH_MAX) break;
    if (words) text += isHidden ? "" : decoded(words);
    else if (/^\/?(style|script|title)\b/i.test(tag)) isHidden = !tag.startsWith("/");
    else if (/^a\s/i.test(tag)) {
      [address, start] = [decoded(tag.match(/\shref=(["'])(.*?)\1/i)?.[2] ?? ""), text.length];
    } else if (/^\/a\s*$/i.test(tag)) {
      const label = text.slice(start).trim();
      if (label && ADDRESS.test(address)) {
        links.push({ label, address, earlier: text.slice(0, start).split(label).length - 1 });
      }
      address = "";
    }
  }
  return links;
}

/** @param {string} label @param {string} address */
export function labelled(label, address) {
  const safe = address.replaceAll("(", "%28").replaceAll(")", "%29");
  return /[[\]\n]/.test(label) ? `${label} (${safe})` : `[${label}](${safe})`;
}

/**
 * The text to insert, or undefined if the browser's own paste is right. An address that is pasted over words links them.
 * @param {string} plain
 * @param {string} html
 * @param {string} selected
 */
export function pasted(plain, html, selected) {
  if (plain.length > TEXT_LENGTH_MAX || html.length > HTML_LENGTH_MAX) return undefined;
  const isWords = /^\S(.*\S)?$/.test(selected) && !/:\/\/|mailto:/.test(selected);
  if (ADDRESS.test(plain)) return isWords ? labelled(selected, plain) : undefined;
  const searched = plain.replaceAll("\u00a0", " ");
  let text = "";
  let end = 0;
  for (const { label, address, earlier } of linksIn(html)) {
    const pieces = searched.split(label);
    const at = pieces.slice(0, earlier + 1).join(label).length;
    const isBare = address.replace(/^mailto:|\/$/g, "") === label.replace(/\/$/, "");
    if (isBare || pieces.length <= earlier + 1 || at < end) continue;
    text += plain.slice(end, at) + labelled(label, address);
    end = at + label.length;
  }
  return end ? text + plain.slice(end) : undefined;
}
