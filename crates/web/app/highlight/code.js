// Draws code: plain at once, and with colours when the highlighter has responded. The colours move nothing.

import { h } from "../lib/dom.js";
import { useEffect, useState } from "../lib/hooks.js";
import { LANGUAGES } from "./languages.js";

/** A kind of token, or "" for none, and its text. @typedef {[string, string]} Run */

const KEPT_MAX = 100;

/** Responses by language and code, the oldest first. @type {Map<string, Run[]>} */
const kept = new Map();

/** @param {string | null | undefined} word */
export const languageTitle = (word) => LANGUAGES.get(word?.toLowerCase() ?? "")?.title;

/** The content of a `code` element. @param {{ code: string, language?: string | null }} props */
export function Highlighted({ code, language }) {
  const grammars = LANGUAGES.get(language?.toLowerCase() ?? "")?.grammars;
  const key = `${language}\n${code}`;
  const [own, setOwn] = useState(() => ({ key, runs: kept.get(key) }));
  const runs = own.key === key ? own.runs : undefined;
  useEffect(() => {
    if (!grammars || runs) return;
    let isWanted = true;
    import("./queue.js").then(({ runsOf }) => runsOf(code, grammars, () => isWanted)).then((runs) => {
      if (!runs) return;
      kept.set(key, runs);
      if (kept.size > KEPT_MAX) kept.delete([...kept.keys()][0]);
      if (isWanted) setOwn({ key, runs });
    }).catch(() => {
      // The code stays plain.
    });
    return () => isWanted = false;
  }, [key]);
  return runs ? runs.map(([kind, text]) => kind ? h("span", { class: kind }, text) : text) : code;
}
