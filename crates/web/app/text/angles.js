// Reads Slack's markup in angle brackets: `<@U1>`, `<#C2|random>`, `<!here>`, `<https://x|label>`.
// Mirrors `crates/text/src/angles.rs`.

/** @import { Span } from "./parts.js" */
import { slackName } from "./ids.js";
import { matchAt, unescaped } from "./letters.js";
import { span } from "./parts.js";

const ANGLES = /<[^<>]+>/y;
const NAME = /^[\w.-]{1,80}$/;
const LINK = /^(?:https?:\/\/|mailto:|tel:)[^ \t\n]+$/i;
/** Slack also puts brackets around addresses that a browser must not open. */
const OTHER_ADDRESS = /^[a-z][a-z0-9+.-]*:\/\/[^ \t\n]+$/i;

/**
 * @param {string} sign
 * @param {string} name
 */
const signed = (sign, name) => name.startsWith(sign) ? name : sign + name;

/**
 * @param {string} id
 * @param {string} label
 */
function person(id, label) {
  const decoded = id[0] === "U" ? slackName(id) : "";
  if (!decoded && !NAME.test(id)) return null;
  return span("mention", signed("@", label || decoded || id), decoded || id.toLowerCase());
}

/**
 * @param {string} id
 * @param {string} label
 */
function channel(id, label) {
  if (/^[GD][A-Z2-7]{20}$/.test(id)) return span("channel", signed("#", label || "private-channel"), id);
  const decoded = id[0] === "C" ? slackName(id) : "";
  if (!decoded && !NAME.test(id)) return null;
  return span("channel", signed("#", label || decoded || id), decoded || id.toLowerCase());
}

/**
 * @param {string} command
 * @param {string} label
 */
function special(command, label) {
  const [name, value = ""] = command.split("^", 2);
  if (/^(?:here|channel|everyone|group)$/.test(command)) return span("group", `@${name}`, name);
  if (name === "subteam" && value) {
    const key = value[0] === "S" && slackName(value);
    return span(key ? "mention" : "group", signed("@", label || key || "group"), key || value);
  }
  return name === "date" && /^\d{1,11}$/.test(value) ? span("date", label || value, value) : null;
}

/**
 * @param {string} target
 * @param {string} label
 */
function address(target, label) {
  if (LINK.test(target)) return span("text", label || target.replace(/^(?:mailto|tel):/i, ""), "", target);
  if (!OTHER_ADDRESS.test(target)) return null;
  return span("text", target.endsWith(label) ? target : `${label} (${target})`);
}

/**
 * The markup that begins at an index. `label` is still escaped.
 * @param {string} text
 * @param {number} at
 * @returns {{ span: Span, label: string, end: number } | null}
 */
export function angleAt(text, at) {
  const whole = matchAt(ANGLES, text, at);
  if (!whole) return null;
  const bar = whole.indexOf("|");
  const target = unescaped(whole.slice(1, bar));
  const label = bar < 0 ? "" : whole.slice(bar + 1, -1);
  const read = target[0] === "@" ? person : target[0] === "#" ? channel : target[0] === "!" ? special : null;
  const found = read ? read(target.slice(1), unescaped(label)) : address(target, unescaped(label));
  return found && { span: found, label, end: at + whole.length };
}

/**
 * Code as people see it. Slack puts its markup into code, too, for example around each address.
 * @param {string} code
 */
export function literal(code) {
  let shown = "";
  let done = 0;
  for (let at = code.indexOf("<"); at >= 0; at = code.indexOf("<", at + 1)) {
    const found = angleAt(code, at);
    if (!found) continue;
    shown += unescaped(code.slice(done, at)) + found.span.text;
    done = found.end;
  }
  return shown + unescaped(code.slice(done));
}
