// The lines that quote a message. A quoted name notifies nobody.

import { t } from "../../lib/language.js";
import { nameOf, people } from "../../store/people.js";
import { channelPath } from "../../store/router.js";
import { editable } from "../../text/escape.js";
import { typedNames } from "../../text/typed-names.js";
import { ownText } from "../cards/content.js";

/** A name loses its sign. A person's becomes the full name. @param {string} text @returns {string} */
function withoutMentions(text) {
  const probe = text.replace(/(?<=[@＠])(here|channel|everyone)/gi, (word) => "x".repeat(word.length));
  const found = typedNames(probe);
  const quiet = found.reduceRight((rest, { at, word: { length } }) => {
    const source = text.slice(at, at + 1 + length);
    const person = people.peek(source.slice(1).toLowerCase());
    const name = person && (person.display_name || person.handle).replace(/[@＠]/g, "");
    return rest.slice(0, at) + (name ?? source.slice(1)) + rest.slice(at + source.length);
  }, text);
  // The parser counts only the first 50 names.
  return found.length ? withoutMentions(quiet) : text;
}

/** @param {import("../../store/messages.js").Message} message */
export function quoted(message) {
  const address = location.origin + channelPath(message.channel, message.id);
  const name = typeof message.extras?.username === "string" ? message.extras.username : nameOf(message.user);
  const label = t("{name} wrote", { name: name.replace(/[[\]\s]+/g, " ").trim() });
  const lines = `[${label}](${address}):\n${editable(ownText(message))}`;
  // The markup has one level of quotes.
  return `${withoutMentions(lines.replace(/^(> ?)?/gm, "> "))}\n`;
}
