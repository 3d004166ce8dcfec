// Writes the page's parts of a text in the notation of `cases.json`. `parser.rs` does the same for the server.
// As a program, it reads a JSON list of texts, and prints all that both sides must agree on.

import { fold } from "../../web/app/text/found.js";
import { parse } from "../../web/app/text/parse.js";
import { mentioned, plainText } from "../../web/app/text/plain.js";

function spanNotation({ kind, text, target, link, style }) {
  const styles = ["bold", "italic", "struck"].filter((_, bit) => style & (1 << bit));
  const marks = [...styles, kind !== "text" && kind, target, link].filter(Boolean);
  return marks.length ? `⟦${marks.join(" ")}¦${text}⟧` : text;
}

function blockNotation({ kind, quoted, indent, label, spans }) {
  const marks = [quoted && "quote", kind !== "line" && kind, indent && `+${indent}`, label].filter(Boolean);
  return (marks.length ? `⟨${marks.join(" ")}⟩` : "") + spans.map(spanNotation).join("");
}

export const notation = (text) => parse(text).map(blockNotation);

if (import.meta.main) {
  const texts = await new Response(Deno.stdin.readable).json();
  console.log(JSON.stringify(texts.map((text) => [notation(text), mentioned(text), plainText(text), fold(text)])));
}
