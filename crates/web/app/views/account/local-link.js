// The warning for a link to a loopback address, which no colleague can open.

import { h } from "../../lib/dom.js";
import { rich } from "../../lib/language.js";
import { Warning } from "./warning.js";

const LOOPBACK = /^((.+\.)?localhost|127(\.\d+){3}|\[::1\])$/;

/** @param {string | null | undefined} link */
export const isLocal = (link) => Boolean(link) && LOOPBACK.test(new URL(link ?? "", location.href).hostname);

/** @param {{ link?: string | null }} props */
export function LocalLinkWarning({ link }) {
  if (!isLocal(link)) return null;

  const text = rich(
    "<b>This link works only on this computer.</b> To let others in, give the server a name in the DNS. Then start it with that name, as in {command}.",
    // deno-lint-ignore texts/untranslated
    { b: (words) => h("b", null, words), command: h("code", null, "lockstep serve chat.example.com") },
  );
  return h(Warning, { testid: "local-link" }, text);
}
