// Turns values of blocks and attachments into the markup of a stored text, so that one parser draws all text.

import { listOf } from "./extras.js";

const STYLES = Object.entries({ code: "`", strike: "~", italic: "_", bold: "*" });
const INDENT_MAX = 8;

/** @param {string} text */
const escaped = (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");

/** Senders put numbers where texts belong. @param {unknown} value */
export const stringOf = (value) => typeof value === "string" ? value : typeof value === "number" ? String(value) : "";

/** The address if a link may lead to it, else "". @param {unknown} value */
export const addressOf = (value) => /^(https?:\/\/|mailto:|tel:)./i.test(stringOf(value)) ? stringOf(value) : "";

/** A text object of Block Kit, or the text itself. @param {any} value */
export const markupOf = (value) =>
  value?.type === "plain_text" ? escaped(stringOf(value.text)) : stringOf(value?.text ?? value);

/** The value of an attachment's field can be anything. @param {any} value */
export const valueOf = (value) =>
  markupOf(value) ||
  (value === null || ["undefined", "string"].includes(typeof value) || value.text === ""
    ? ""
    : escaped(JSON.stringify(value)));

/** A link, or only the label if the address is none. @param {unknown} target @param {string} label */
export function linked(target, label) {
  const address = addressOf(target).replace(/[<>|\s]/g, encodeURIComponent);
  const words = label.trim().replace(/\s+/g, " ");
  if (!address) return words;
  return words ? `<${address}|${words.replaceAll("<", "&lt;").replaceAll(">", "&gt;")}>` : `<${address}>`;
}

/** @param {any} piece */
function styled(piece) {
  const signs = STYLES.filter(([name]) => piece.style?.[name] === true).map(([, sign]) => sign);
  const around = (/** @type {string} */ words) => signs.reduce((text, sign) => sign + text + sign, words);
  return escaped(stringOf(piece.text)).replace(/\S(.*\S)?/g, around);
}

/** @type {Map<unknown, (piece: any) => string>} */
const PIECES = new Map(Object.entries({
  text: styled,
  link: (piece) => linked(piece.url, escaped(stringOf(piece.text))),
  user: (piece) => `<@${stringOf(piece.user_id)}>`,
  channel: (piece) => `<#${stringOf(piece.channel_id)}>`,
  usergroup: (piece) => `<!subteam^${stringOf(piece.usergroup_id)}>`,
  broadcast: (piece) => `<!${stringOf(piece.range)}>`,
  emoji: (piece) => `:${stringOf(piece.name)}:`,
  date: (piece) => escaped(stringOf(piece.fallback)),
  color: (piece) => escaped(stringOf(piece.value)),
}));

/** @param {any} part */
const lineOf = (part) =>
  (Array.isArray(part.elements) ? part.elements : []).map((/** @type {any} */ one) =>
    PIECES.get(one?.type)?.(one) ?? ""
  )
    .join("");

/** @param {any} part @returns {string} */
function richPart(part) {
  if (part.type === "rich_text_quote") return lineOf(part).replace(/^/gm, "> ");
  if (part.type === "rich_text_preformatted") return `\`\`\`\n${lineOf(part)}\n\`\`\``;
  if (part.type !== "rich_text_list") return lineOf(part).replace(/\n$/, "");
  const indent = "  ".repeat(Math.min(Math.max(Number(stringOf(part.indent)) || 0, 0), INDENT_MAX));
  const marker = (/** @type {number} */ index) => part.style === "ordered" ? `${index + 1}.` : "-";
  return listOf(part.elements).map((item, index) => `${indent}${marker(index)} ${lineOf(item)}`).join("\n");
}

/** A block of rich text, or a cell of a table. @param {any} block */
export const richText = (block) =>
  block?.type === "raw_text" ? escaped(stringOf(block.text)) : listOf(block?.elements).map(richPart).join("\n");
