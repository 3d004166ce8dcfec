// The part of bookmarks that belongs to the first load. A conversation without any loads nothing more.

import { h } from "../../lib/dom.js";
import { lazy } from "../../lib/lazy.js";
import { channels } from "../../store/channels.js";
import { isGuest } from "../../store/session.js";
import { whyClosed } from "./rights.js";

const views = lazy(() => import("./bookmarks.js"), "views/channels/bookmarks.css");

/** @param {string} key */
export const mayBookmark = (key) => !isGuest() && !whyClosed(key);

/** @param {string} key */
export const newBookmark = async (key) => (await import("./bookmarks.js")).addBookmark(key);

/** @param {{ channel: string }} props */
export function Bookmarks({ channel }) {
  const changedAt = channels.get(channel)?.bookmarked_at;
  const code = changedAt && views();
  return code ? h(code.Bar, { channel, changedAt, mayChange: mayBookmark(channel) }) : null;
}
