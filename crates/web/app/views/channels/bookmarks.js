// The bar of a conversation's bookmarks, and the dialog that adds or changes one.
//
// The list is read again only when the channel's `bookmarked_at` changes.

import { channelApi, get, reasonOf, request, urlOf } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { isOffline } from "../../lib/network.js";
import { Table } from "../../lib/signal.js";
import { reloadChannel } from "../../store/channels.js";
import { create } from "../../store/create.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { openMenu } from "../ui/menu.js";
import { attempt } from "../ui/toast.js";
import { webAddress } from "./address.js";
/** @import { Bookmark } from "../../api/types.js" */

const TITLE_CHARS_MAX = 80;

/** @type {Table<{ changedAt: string, all?: Bookmark[], error?: string }>} */
const lists = new Table();

/** @param {string} key */
const pathOf = (key) => /** @type {const} */ (`${channelApi(key)}/bookmarks`);

/** @param {string} key @param {string} changedAt */
async function load(key, changedAt) {
  const old = lists.peek(key);
  if (old?.changedAt === changedAt && !old.error) return;

  lists.set(key, { changedAt, all: old?.all });
  const read = await get(pathOf(key)).then(
    ({ bookmarks }) => ({ all: bookmarks }),
    (error) => ({ error: reasonOf(error) }),
  );
  if (lists.peek(key)?.changedAt === changedAt) lists.set(key, { changedAt, ...read });
}

/** @param {string} key @param {Bookmark | undefined} old @param {Record<string, string>} fields */
async function save(key, old, fields) {
  const url = webAddress(fields.url);
  if (!url) throw new Error(t("Enter the address of a web page, such as https://example.org."));

  const body = { title: fields.title.trim() || url.host.slice(0, TITLE_CHARS_MAX), url: url.href };
  await (old ? request("PATCH", `${pathOf(key)}/${old.id}`, body) : create(pathOf(key), body));
  reloadChannel(key);
}

/** @param {string} key @param {Bookmark} bookmark @param {() => void} close */
async function remove(key, { id, title }, close) {
  const text = t("The bookmark is removed for everybody.");
  if (!await confirmed({ title: t("Remove {name}?", { name: title }), text, action: t("Remove"), danger: true })) {
    return;
  }

  if (await attempt(request("DELETE", `${pathOf(key)}/${id}`))) close();
  reloadChannel(key);
}

/** @param {string} key @param {Bookmark} [old] */
function openForm(key, old) {
  openDialog({ title: old ? t("Edit a bookmark") : t("Add a bookmark"), class: "narrow" }, (close) => {
    const send = (/** @type {Record<string, string>} */ fields) => save(key, old, fields).then(close);
    return h(
      Form,
      { action: old ? t("Change") : t("Add"), send, cancel: close, testid: "bookmark" },
      h(Field, { label: t("URL|of a link"), name: "url", value: old?.url, required: true, inputmode: "url" }),
      h(Field, { label: t("Name"), name: "title", value: old?.title, maxlength: TITLE_CHARS_MAX }),
      old &&
        h(
          "p",
          null,
          h(
            "button",
            { type: "button", class: "link", onClick: () => remove(key, old, close) },
            t("Remove this bookmark"),
          ),
        ),
    );
  });
}

/** @param {string} key */
export const addBookmark = (key) => openForm(key);

/** A conversation opens in this tab, and all else in a new tab. @param {Bookmark} bookmark */
function link({ id, title, url }) {
  const path = url.startsWith(`${location.origin}/`) ? url.slice(location.origin.length) : "";
  const isFile = path.startsWith("/v1/files/");
  const target = path.startsWith("/c/")
    ? { href: path }
    : { href: isFile ? urlOf(path) : url, target: "_blank", rel: "noreferrer" };
  return h(
    "a",
    { key: id, class: "tool worded", title: url, ...target },
    icon(isFile ? "file" : "link"),
    h("bdi", { class: "cut" }, title),
  );
}

/** @param {string} label @param {"plus" | "edit" | "retry"} sign @param {(event: { currentTarget: Element }) => unknown} onClick */
const tool = (label, sign, onClick) =>
  h("button", { type: "button", class: "tool", title: label, "aria-label": label, onClick }, icon(sign));

/** @param {{ channel: string, changedAt: string, mayChange: boolean }} props */
export function Bar({ channel: key, changedAt, mayChange }) {
  useEffect(() => void load(key, changedAt), [key, changedAt]);
  const { all, error } = lists.get(key) ?? {};
  const waiting = isOffline() ? t("Bookmarks need a connection.") : t("Loading…");
  const label = t("Edit a bookmark");
  const items = all?.map((one) => ({ label: one.title, run: () => openForm(key, one) }));

  return h(
    "nav",
    { class: "bookmarks", "aria-label": t("Bookmarks"), "data-testid": "bookmarks" },
    h("div", { class: "bookmark-links" }, all?.map(link) ?? h("span", { class: "meta late" }, error ?? waiting)),
    error && tool(t("Try again"), "retry", () => load(key, changedAt)),
    mayChange && tool(t("Add a bookmark"), "plus", () => addBookmark(key)),
    mayChange && items && tool(label, "edit", (event) => openMenu(event.currentTarget, { label, items })),
  );
}
