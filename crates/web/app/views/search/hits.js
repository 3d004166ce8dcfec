// Lists of messages from many conversations. Each message is a card that leads to its place.

import { ApiError, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useMemo } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { language, LANGUAGES, plural, t } from "../../lib/language.js";
import { showDay } from "../../lib/time.js";
import { iconOf, isDirect, titleOf } from "../../store/channels.js";
import { countReplies, message, readMessages } from "../../store/messages.js";
import { nameOf } from "../../store/people.js";
import { channelPath } from "../../store/router.js";
import { hits, pieces } from "../../text/found.js";
import { partsOf } from "../../text/parse.js";
import { callViews } from "../call/entrance.js";
import { Cards, Embeds, gistOf, hasCards, shownText } from "../cards/content.js";
import { Attachments } from "../files/attachments.js";
import { MessageAvatar, MessageHead } from "../people/author.js";
import { pollViews } from "../polls/entrance.js";
import { CodeBlock } from "../text/code.js";
import { Text } from "../text/text.js";
import { usePages } from "../ui/pages.js";
import { inOrder, useSteady } from "../ui/steady.js";
import { codeExcerpt, excerpt, isLong, partsAround, readable } from "./excerpt.js";
/** @import { Message } from "../../store/messages.js" */

const PAGE = 20;
/** So many short responses in a row take about half a second. The hits so far are then shown. */
const READS_MAX = 4;
const TITLE_MAX = 40;

/** The parameters by which a search finds other forms of its words. */
export const LOOSE = { words: "loose", language: LANGUAGES.includes(language) ? language : "en" };

/** @param {unknown} error @param {string} [refusal] @returns {never} */
function throwReworded(error, refusal) {
  if (refusal && error instanceof ApiError && error.body.field === "q") error.message = refusal;
  throw error;
}

/** @typedef {`/v1/${"search" | "inbox" | "threads" | "stars" | `channels/${string}/stars`}`} ListPath */

/**
 * The gateway may return a short page after a long scan, so this reads on until it has a whole one.
 * @param {ListPath} path @param {Record<string, string | undefined>} query
 * @param {string} [refusal] the sentence for a refused `q`
 */
export function useMessages(path, query, refusal) {
  const key = withQuery(path, query);
  const forms = useMemo(() => /** @type {Set<string>} */ (new Set()), [key]);
  const list = usePages(key, async (cursor, signal) => {
    /** @type {string[]} */
    const items = [];
    /** @type {string | null | undefined} */
    let next = cursor;
    let reads = 0;
    do {
      /** @type {import("../../api/types.js").MessagePage} */
      const page = await readMessages(withQuery(path, { ...query, limit: PAGE, cursor: next }), signal)
        .catch((error) => throwReworded(error, refusal));
      items.push(...page.messages.map(({ id }) => id));
      for (const form of page.forms ?? []) forms.add(form);
      next = page.has_more ? page.next : null;
    } while (next && items.length < PAGE && ++reads < READS_MAX);
    return { items, next };
  });

  const isIncomplete = list.isCurrent && Boolean(list.next) && list.items.length < PAGE;
  useEffect(() => {
    if (isIncomplete) list.more();
  }, [isIncomplete, list.next]);
  return { ...list, isIncomplete, forms };
}

/** @param {string} text @param {string[]} words */
const marked = (text, words) => pieces(text, words).map((piece, at) => at % 2 ? h("mark", null, piece) : piece);

/** @param {Message} found */
const optionsOf = ({ poll }) => poll?.options.map(({ text }) => text).join(" · ") ?? "";

/** @param {string} text @param {string[]} words */
function shortened(text, words) {
  const { prose, code } = partsAround(text, (stored) => hits(readable(stored, nameOf), words).length > 0);
  const block = code && partsOf(code).find(({ kind }) => kind === "code");
  const shown = block && codeExcerpt(block.spans[0].text, words);
  return h(
    "div",
    { class: "text", dir: "auto", "data-testid": "text" },
    marked(excerpt(readable(prose, nameOf), words), words),
    block && shown && h(CodeBlock, { code: shown, shown, language: block.label, words, inert: true }),
  );
}

/** Cards do not mark words, so a search shows the stored text, which holds them. @param {Message} found @param {string[]} words */
export function content(found, words, isWhole = false) {
  if (found.deleted_at) return h("p", { class: "muted" }, t("This message was deleted"));
  const views = isWhole && found.call && callViews();
  if (views && found.call) return h(views.Card, { message: found, call: found.call });
  if (!words.length && hasCards(found)) return h(Cards, { message: found });
  const text = shownText(found);
  const shown = isWhole || !isLong(text)
    ? text && h(Text, { text, words, author: found.user })
    : shortened(text, words);
  const polls = isWhole && found.poll && pollViews();
  if (polls && found.poll) return h(polls.Card, { message: found, poll: found.poll, question: shown });
  return [
    shown,
    found.poll && h("p", { class: "meta" }, marked(optionsOf(found), words)),
    h(Embeds, { message: found }),
  ];
}

/** Whether only the contents of a file can have caused the hit. @param {Message} found @param {string[]} words */
function isHitInFile(found, words) {
  const names = found.files?.map(({ name }) => name) ?? [];
  if (!names.length || !words.length) return false;
  const visible = [readable(found.text, nameOf), found.text, found.forwarded?.text, optionsOf(found), ...names];
  return !hits(visible.join("\n"), words).length;
}

/** @param {string} id of the thread's first message */
function threadWords(id) {
  const first = message(id);
  const start = readable(first ? gistOf(first).slice(0, 200) : "", nameOf).trim().split("\n")[0];
  const signs = [...start];
  const title = signs.slice(0, TITLE_MAX).join("") + (signs.length > TITLE_MAX ? "…" : "");
  return start ? t("in the thread “{title}”", { title }) : t("in a thread");
}

/** @param {{ id: string, words: string[] }} props */
function Hit({ id, words }) {
  const found = message(id);
  if (!found) return null;
  const { channel: key, thread, posted_at, files, deleted_at } = found;
  const replies = countReplies(found);
  const about = [
    showDay(posted_at),
    thread && threadWords(thread),
    replies && plural(replies, "{count} reply", "{count} replies"),
  ];
  const way = thread
    ? t("Open in the thread")
    : isDirect(key)
    ? t("Open in the conversation")
    : t("Open in the channel");
  return h(
    "li",
    { class: "item" },
    h(
      "a",
      { class: "where", href: channelPath(key, id), "data-testid": "result", "data-id": id },
      icon(thread ? "thread" : iconOf(key)),
      h(
        "span",
        { class: "cut" },
        h("b", null, h("bdi", null, titleOf(key))),
        about.map((fact) => fact ? ` · ${fact}` : null),
      ),
      h("span", { class: "link end wide-only" }, way),
    ),
    h(
      "div",
      { class: "message" },
      h(MessageAvatar, { message: found }),
      h(
        "div",
        { class: "body" },
        h(MessageHead, { message: found }),
        content(found, words),
        !deleted_at && h(Attachments, { files }),
        isHitInFile(found, words) && h("p", { class: "meta" }, t("Found in the contents of a file")),
      ),
    ),
  );
}

/** Up and Down lead through the results, and between them and the search field. @param {KeyboardEvent} event */
export function moveInResults(event) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!step || event.defaultPrevented || event.isComposing || event.altKey || event.shiftKey) return;

  const stops = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("main [name=q], .hits .where")]);
  const at = stops.findIndex((stop) => stop === event.target);
  if (at < 0 || !stops[at + step]) return;

  event.preventDefault();
  stops[at + step].focus();
}

/** @param {{ ids: string[], words?: string[] }} props */
export function Hits({ ids, words = [] }) {
  const shown = useSteady(ids, inOrder);
  return shown.length > 0 &&
    h("ul", { class: "hits", onKeyDown: moveInResults }, shown.map((id) => h(Hit, { key: id, id, words })));
}
