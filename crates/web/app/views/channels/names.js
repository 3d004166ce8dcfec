// Turns what people type into the name of a public channel, and into a title if no name can hold it.

import { fold } from "../../text/found.js";

const NAME = /^[a-z0-9][a-z0-9_-]*$/;
const NAME_LENGTH_MAX = 80;

/** @param {string} typed */
const withoutSign = (typed) => typed.trim().replace(/^[#＃]\s*/, "");

/** The server checks the rest, and explains its rules. @param {string} typed */
export const channelName = (typed) => withoutSign(typed).normalize("NFKC").toLowerCase().replace(/\s+/g, "-");

/** Equal titles get equal names, so a second person finds the channel of the first. @param {string} title */
function generatedName(title) {
  let hash = 0x811c9dc5;
  for (const byte of new TextEncoder().encode(fold(title))) hash = Math.imul(hash ^ byte, 0x01000193);
  return `ch-${(hash >>> 8).toString(36)}`;
}

/**
 * The title is "" if the text makes a valid name.
 * @param {string} typed @param {string} [fallback] the name for a text without Latin letters
 */
export function nameAndTitle(typed, fallback) {
  const name = channelName(typed);
  if (!name || NAME.test(name)) return { name, title: "" };
  const title = withoutSign(typed);
  const latin = (fold(title).replaceAll("'", "").match(/[a-z0-9]+/g) ?? []).join("-").slice(0, NAME_LENGTH_MAX);
  return { name: /[a-z]/.test(latin) ? latin : fallback ?? generatedName(title), title };
}

/**
 * A new name such as "Büro" also becomes the title, unless the user has typed a title.
 * @param {Record<string, string>} edits @param {string} current the channel's name @returns {Record<string, string>}
 */
export function withTitle(edits, current) {
  const { name, title } = nameAndTitle(edits.name ?? "", current);
  return title ? { ...edits, name, title: edits.title ?? title } : edits;
}
