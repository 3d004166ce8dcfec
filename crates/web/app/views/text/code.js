// Draws a code block, with its language and a button that copies it.

/** @import { Options } from "./spans.js" */
import { Highlighted, languageTitle } from "../../highlight/code.js";
import { copyByCommand } from "../../lib/device.js";
import { h, memo } from "../../lib/dom.js";
import { useEffect, useMemo, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { useGrowing } from "./growing.js";
import { slices } from "./portions.js";
import { marked } from "./spans.js";

const COPIED_MS = 2000;
const SLICE_LINES = 80;

/**
 * Plain HTTP has no `navigator.clipboard`. There, the browser copies the selection.
 * @param {string} code
 * @param {Element} button
 */
async function copy(code, button) {
  try {
    await navigator.clipboard.writeText(code);
    return true;
  } catch {
    getSelection()?.selectAllChildren(button.closest("figure")?.querySelector("code") ?? button);
    return copyByCommand(code);
  }
}

/** @param {{ code: string }} props */
function CopyButton({ code }) {
  const [isCopied, setCopied] = useState(false);
  useEffect(() => {
    if (!isCopied) return;
    const timer = setTimeout(() => setCopied(false), COPIED_MS);
    return () => clearTimeout(timer);
  }, [isCopied]);
  /** @param {Event} event */
  const onClick = async (event) => setCopied(await copy(code, /** @type {Element} */ (event.currentTarget)));
  const label = isCopied ? t("Copied") : t("Copy the code");
  return h(
    "button",
    { type: "button", class: "tool", "aria-label": label, title: label, onClick },
    icon(isCopied ? "check" : "copy"),
  );
}

/** @param {{ code: string, language: string, words?: string[] }} props */
const slice = ({ code, language, words }) =>
  h("span", null, words?.length ? marked([code], words) : h(Highlighted, { code, language }));
const Slice = memo(slice);

/**
 * `shown` is the beginning of the code while its text is folded. The caption comes from an attribute, so that it is no
 * part of the message's text when people select or hear it.
 * @param {{ code: string, shown: string, language: string } & Options} props
 */
export function CodeBlock({ code, shown, language, words, inert }) {
  const all = useMemo(() => slices(shown, SLICE_LINES), [shown]);
  const content = all.slice(0, useGrowing(all.length)).map((code) => h(Slice, { code, language, words }));
  const title = languageTitle(language) ?? language;
  return h(
    "figure",
    { class: title ? "code" : "code bare", dir: "ltr" },
    (title || !inert) &&
      h("figcaption", null, h("span", { class: "meta", "data-language": title }), !inert && h(CopyButton, { code })),
    h("pre", null, h("code", null, content)),
  );
}
