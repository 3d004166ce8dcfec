// Draws what a message brings from elsewhere: a forwarded message, the preview of a link, and quotes of linked messages.

import { urlOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { isSameDay, showClock, showDate, showDay, showWhole } from "../../lib/time.js";
import { canDelete } from "../../store/actions.js";
import { labelOf, lostChannels } from "../../store/channels.js";
import { isJoined, needsMembership } from "../../store/joined.js";
import { message as messageOf, peekMessage, reread } from "../../store/messages.js";
import { needToo } from "../../store/named.js";
import { channelPath } from "../../store/router.js";
import { linkedId } from "../../text/own-links.js";
import { partsOf } from "../../text/parse.js";
import { authorOf, viaMark } from "../people/author.js";
import { pathOf } from "../text/known.js";
import { localText } from "../text/stock.js";
import { Text } from "../text/text.js";
import { Avatar } from "../ui/avatar.js";
import { gistLine } from "./content.js";
import { askToRemovePreview } from "./remove-preview.js";
/** @import { Child } from "../../lib/dom.js" */
/** @import { Message } from "../../store/messages.js" */

const QUOTES_MAX = 3;

/** @param {{ user: string, posted_at: string }} message */
const byline = (message) => [
  h(Avatar, { handle: message.user, size: "xs" }),
  h("b", { class: "cut" }, h("bdi", null, authorOf(message))),
  viaMark(message),
];

/** @param {{ user: string, posted_at: string, text: string }} message @param {number} files @param {Child} source @param {Child} [footer] */
export function copyCard(message, files, source, footer) {
  const at = message.posted_at;
  const time = isSameDay(at, Date.now()) ? showClock(at) : showDate(at);
  return h(
    "div",
    { class: "forwarded", "data-testid": "forwarded" },
    h("div", { class: "byline" }, byline(message), h("time", { datetime: at, title: showWhole(at) }, time), source),
    h(Text, { text: message.text, testid: null, author: message.user }),
    footer,
    files > 0 &&
      h(
        "p",
        { class: "byline" },
        icon("attach"),
        plural(files, "{count} file, not forwarded", "{count} files, not forwarded"),
      ),
  );
}

/**
 * The files stand below the card, because the sender could have attached any others.
 * @param {NonNullable<Message["forwarded"]>} copy @param {number} attached the number of the message's own files
 */
function forwardCard(copy, attached) {
  const { id, channel: key } = copy;
  const source = key
    ? h(
      "a",
      { class: "end", href: channelPath(key, id) },
      icon("share"),
      t("Forwarded from {conversation}", { conversation: labelOf(key) }),
    )
    : h("span", { class: "end" }, icon("share"), t("Forwarded"));
  return copyCard(copy, copy.file_count - attached, source, key && h(PollLink, { id }));
}

/** A copy has only the question, so the source tells whether it is a poll. @param {{ id: string }} props */
function PollLink({ id }) {
  const source = readable(id);
  return source?.poll &&
    h("p", { class: "byline" }, icon("poll"), h("a", { href: channelPath(source.channel, id) }, t("Open the poll")));
}

/** The picture is the server's copy. @param {{ message: Message, preview: NonNullable<Message["preview"]> }} props */
function Preview({ message, preview: { url, title, description, picture } }) {
  const [isBroken, setBroken] = useState(false);
  // A site can give itself any name, so the card shows the host to which it leads.
  const host = /^https?:\/\//i.test(url) && Object.assign(document.createElement("a"), { href: url }).hostname;
  const remove = {
    type: "button",
    class: "tool",
    title: t("Remove the preview"),
    "aria-label": t("Remove the preview"),
  };
  return host && h(
    "div",
    { class: "link-preview", "data-testid": "preview" },
    h(
      "a",
      { href: url, target: "_blank", rel: "noopener noreferrer" },
      h(
        "span",
        null,
        h("span", { class: "meta cut" }, host.replace(/^www\./, "")),
        h("b", { class: "cut", dir: "auto" }, title),
        description && h("span", { class: "cut wide-only", dir: "auto" }, description),
      ),
      picture && !isBroken &&
        h("img", { loading: "lazy", src: urlOf(picture.path), alt: "", onError: () => setBroken(true) }),
    ),
    canDelete(message) && h("button", { ...remove, onClick: () => askToRemovePreview(message) }, icon("close", "s")),
  );
}

/** The links to messages. A quoted passage has the words of its link already. @param {Message} message */
function linksOf({ id: own, text }) {
  /** @type {Map<string, string>} */
  const links = new Map();
  for (const { link } of partsOf(text).flatMap(({ quoted, spans }) => quoted ? [] : spans)) {
    const id = link && linkedId(pathOf(link) ?? "");
    if (id && id !== own && links.size < QUOTES_MAX) links.set(id, link);
  }
  return links;
}

/** The server refuses a message to those who may not read it, but the store may have it from before. @param {string} id */
function readable(id) {
  const found = messageOf(id);
  if (!found || found.deleted_at) return;
  return isJoined(found.channel) || !(needsMembership(found.channel) || lostChannels.has(found.channel))
    ? found
    : undefined;
}

/** @param {{ id: string }} props */
function Quote({ id }) {
  const found = readable(id);
  // The web app hears of edits and deletions only in the user's conversations, and in those that it names.
  const isUnheard = found && !isJoined(found.channel);
  useEffect(() => {
    if (!isUnheard) return;
    needToo([peekMessage(id)?.channel ?? ""]);
    reread(id);
  }, [isUnheard]);
  return found && h(
    "a",
    { class: "quote", href: channelPath(found.channel, id), "data-testid": "quote" },
    byline(found),
    h("span", { class: "cut" }, gistLine(found)),
    h("span", { class: "meta cut" }, `${labelOf(found.channel)} · ${showDay(found.posted_at)}`),
  );
}

/** A quote takes the place of a bare address at the end of the text. @param {Message} message */
export function withoutQuoted(message) {
  const [, before = "", last] = /^(.*\s)?<?(\S+?)>?$/s.exec(message.text.trimEnd()) ?? [];
  const isQuoted = [...linksOf(message)].some(([id, link]) => link === last?.replaceAll("&amp;", "&") && readable(id));
  return isQuoted ? before.trimEnd() : localText(message);
}

/** @param {Message} message */
export const allEmbeds = (message) => [
  message.forwarded && forwardCard(message.forwarded, message.files?.length ?? 0),
  message.preview && h(Preview, { message, preview: message.preview }),
  [...linksOf(message).keys()].map((id) => h(Quote, { key: id, id })),
];
