// Links `www.` and mail addresses, and drops guards, so that a reader copies no invisible characters.
// Only the web app does. It follows the parser, so mentions and the texts that programs get do not depend on it.

/** @import { Span } from "./parts.js" */
import { withoutGuards } from "./guards.js";
import { isOfWord, letterAt, letterBefore } from "./letters.js";
import { trimmedEnd } from "./links.js";

const HINT = /www\.|@|\u034f|\u200b/i;
/** An address begins no later than its word, and not inside a path. The bounds keep the time linear. */
const ADDRESS =
  /(?<![\w.+%@/\\-])(?:(\w[\w.+%'-]{0,63}@(?:[a-z\d\xdf-\xff-]{1,63}\.){1,8}[a-z]{2,24})|www\.[\p{L}\p{N}-]{1,63}\.[\p{L}\p{N}])/giu;
/** `git@host.example:repo` is no mail address, and neither is `logo@2x.png`. */
const GOES_ON = /^(?:[@/_]|[.-]\w|:\S)/;
const SCALED_PICTURE = /@\dx\.\w+$/;
/** The user of `postgres://ada:secret@host.example`. */
const USER = /\/\/[^\s/]*:$/;

/** @param {string} text @param {number} start @param {number} end */
const isMail = (text, start, end) =>
  !GOES_ON.test(text.slice(end, end + 2)) && !isOfWord(letterAt(text, end)) &&
  !SCALED_PICTURE.test(text.slice(start, end)) && !USER.test(text.slice(Math.max(start - 80, 0), start));

/** @param {Span} span @returns {Span[]} */
function split(span) {
  const text = withoutGuards(span.text).replace(/\u200b(?=[*_~`])/g, "");
  const spans = [];
  let done = 0;
  for (const { index: start, 1: mail } of span.link ? [] : text.matchAll(ADDRESS)) {
    if (start < done || isOfWord(letterBefore(text, start))) continue;
    const end = mail ? start + mail.length : trimmedEnd(text, start, "*");
    const address = text.slice(start, end);
    // A browser takes all before an `@` for a user, and opens the host behind it.
    const isLink = mail ? isMail(text, start, end) : !/^[^/?#]*@/.test(address);
    const link = mail ? `mailto:${mail.replaceAll("%", "%25")}` : `https://${address}`;

    spans.push({ ...span, text: text.slice(done, start) }, { ...span, text: address, link: isLink ? link : "" });
    done = end;
  }
  return [...spans, { ...span, text: text.slice(done) }].filter((one) => one.text);
}

/** @param {Span} span */
const mayChange = ({ kind, text }) => kind === "text" && HINT.test(text);

/** @param {Span[]} spans */
export const asShown = (spans) =>
  spans.some(mayChange) ? spans.flatMap((span) => mayChange(span) ? split(span) : span) : spans;
