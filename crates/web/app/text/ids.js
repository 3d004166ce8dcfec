// Encodes and decodes Slack-style ids: `CGENERALZ9` is `general`. Mirrors `crates/text/src/ids.rs`, which describes the encoding.

const LENGTH_MIN = 9;
/** @type {Record<string, string>} */
const SIGNS = { z: "ZZ", "-": "Z0", _: "Z1", ZZ: "z", Z0: "-", Z1: "_", Z9: "" };

/** @param {string} letter */
function encode(letter) {
  if (/[a-y0-9]/.test(letter)) return letter.toUpperCase();
  return SIGNS[letter] ?? `ZX${letter.charCodeAt(0).toString(16).toUpperCase()}`;
}

/** @param {string} code */
function decode(code) {
  return code.length === 4 ? String.fromCharCode(parseInt(code.slice(2), 16)) : SIGNS[code] ?? code.toLowerCase();
}

/** @param {string} kind the first letter of the id @param {string} name */
export function slackId(kind, name) {
  let id = kind + name.replace(/./g, encode);
  while (id.length < LENGTH_MIN) id += "Z9";
  return id;
}

/**
 * The name in an id. Empty unless the id is the one that Lockstep gives this name.
 * @param {string} id
 */
export function slackName(id) {
  const name = id.slice(1).replace(/ZX[0-9A-F]{2}|Z[Z019]|./g, decode);
  if (!/^[!-~]{1,80}$/.test(name)) return "";
  return slackId(id[0], name) === id ? name : "";
}
