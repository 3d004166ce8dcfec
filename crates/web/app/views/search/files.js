// The files of a conversation, the newest first. The search finds their messages.

import { urlOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { showDay } from "../../lib/time.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { message } from "../../store/messages.js";
import { nameOf } from "../../store/people.js";
import { channelPath } from "../../store/router.js";
import { linkOf } from "../files/attachments.js";
import { downloadOf, kindOf, showFacts, thumbnailPath } from "../files/describe.js";
import { Filter } from "../ui/form.js";
import { Missing } from "../ui/missing.js";
import { More } from "../ui/pages.js";
import { Empty, Screen } from "../ui/screen.js";
import { inOrder, useSteady } from "../ui/steady.js";
import { useWatch } from "../ui/watch.js";
import { LOOSE, useMessages } from "./hits.js";
/** @import { IconName } from "../../lib/icons.js" */
/** @import { Message } from "../../store/messages.js" */
/** @import { Route } from "../../store/router.js" */
/** @import { Attached } from "../files/describe.js" */

/** @type {Record<string, IconName>} */
const PLAYED = { voice: "microphone", audio: "play", video: "play" };

/** Sound and video play in their message. @param {Attached} file @param {Message} post @param {Attached[]} all */
function row(file, { id, channel, user, posted_at }, all) {
  const kind = kindOf(file);
  const href = channelPath(channel, id);
  const picture = kind === "image" && h("img", { loading: "lazy", src: urlOf(thumbnailPath(file.id)), alt: "" });
  /** @param {IconName} sign @param {string} title @param {object} link */
  const tool = (sign, title, link) =>
    h("a", { class: "tool", title, "aria-label": `${title}: ${file.name}`, ...link }, icon(sign));
  return h(
    "li",
    { key: `${id} ${file.id}`, "data-testid": "file", "data-id": file.id, "data-kind": kind },
    h("span", { class: "tile" }, picture || icon(PLAYED[kind] ?? "file")),
    h(
      "span",
      { class: "grow" },
      h("a", { class: "covers cut", ...PLAYED[kind] ? { href } : linkOf(file, all) }, h("bdi", null, file.name)),
      h("span", { class: "meta cut" }, h("bdi", null, nameOf(user)), ` · ${showDay(posted_at)} · ${showFacts(file)}`),
    ),
    tool("thread", t("Show the message"), { href }),
    tool("download", t("Download"), downloadOf(file)),
  );
}

/** @param {{ channel: string }} props */
function Files({ channel }) {
  const [typed, onInput] = useState("");
  const list = useMessages(
    "/v1/search",
    { q: `has:file in:${channel} ${typed}`.trim(), ...LOOSE },
    t("Try a word of the file's name, or of its message."),
  );
  useWatch(
    ({ type, message }) => type === "message_posted" && message?.channel === channel && message.files?.length,
    list.reload,
  );
  const posts = useSteady(list.items, inOrder).flatMap((id) => message(id) ?? []).filter(({ deleted_at }) =>
    !deleted_at
  );
  const all = posts.flatMap(({ files }) => files ?? []);
  const rows = posts.flatMap((post) => (post.files ?? []).map((file) => row(file, post, all)));
  const nothing = typed.trim()
    ? { title: t("No results"), text: t("Try a word of the file's name, or of its message.") }
    : { title: t("No files yet"), text: t("Files that people send in this conversation are listed here.") };
  return [
    h(Filter, { label: t("Find a file"), value: typed, onInput }),
    rows.length > 0 && h("ul", { class: "rows box shared-files" }, rows),
    list.isEmpty && h(Empty, { icon: "folder", ...nothing }),
    h(More, { list, label: t("Show older ones") }),
  ];
}

/** @param {{ route: Route }} props */
export function FilesScreen({ route }) {
  const [channel] = route.parts;
  if (!channel) return h(Missing, null);
  const tools = h("a", { class: "button", href: channelPath(channel) }, t("Messages"));
  const title = isDirect(channel)
    ? t("Files with {names}", { names: labelOf(channel) })
    : t("Files in {channel}", { channel: labelOf(channel) });
  return h(Screen, { name: "shared-files", title, tools }, h(Files, { key: channel, channel }));
}
