// The user's actions on a stored message. The toolbar, the menu and the keys share them.

import { pickEmoji } from "../../emoji/pick.js";
import { noteUse } from "../../emoji/recent.js";
import { t } from "../../lib/language.js";
import { loadSheet } from "../../lib/lazy.js";
import { sleep } from "../../lib/time.js";
import { deleteMessage, react, toggleReaction } from "../../store/actions.js";
import { apps, loadApps } from "../../store/apps.js";
import { isDirect } from "../../store/channels.js";
import { isSaved, later, save, unsave } from "../../store/later.js";
import { channelPath } from "../../store/router.js";
import { isShared, me } from "../../store/session.js";
import { mayChange, whyClosed } from "../channels/rights.js";
import { announce } from "../ui/announce.js";
import { toast } from "../ui/toast.js";
import { copyText } from "./actions.js";
/** @import { Message } from "../../store/messages.js" */
/** @import { Reader } from "./reader.js" */

/** The first menu waits this long for the shortcuts of apps, so that its items do not move. */
const SHORTCUTS_MS = 300;

/** @param {Message} message */
const linkOf = ({ channel, id }) => channelPath(channel, id);

/** @param {Reader} reader */
export const canReply = (reader) => !reader.place.thread;

/** @param {Message} message */
export function toggleSaved({ id }) {
  if (isSaved(id)) return toast(t("Removed from Later."), { undo: unsave(id) });

  save(id);
  announce(t("Saved. You find it under Later."));
}

/** Only the replies of others can be new in a thread. @param {Message} message @param {Reader} reader */
export const canMarkUnread = ({ thread, user }, { marker, place }) =>
  marker.isKept || Boolean(place.thread && thread && later.value && user !== me());

/** @template T @param {Promise<T>} code */
async function styled(code) {
  const sheets = ["views/cards/embeds.css", "views/conversation/menus.css"].map(loadSheet);
  return (await Promise.all([code, ...sheets]))[0];
}

/** Later and forwards need the same version of the cluster. */
export const canForward = () => Boolean(later.value) || !isShared();

/** @param {Message} message */
export const forward = async (message) => (await styled(import("./forward.js"))).openForward(message);

/** The server also refuses an author once somebody else has taken part. @param {Message} message */
export const canMove = ({ channel, thread, user, alert }) =>
  !thread && !alert && !isDirect(channel) && !whyClosed(channel) && (user === me() || mayChange(channel));

/** @param {Message} message */
export const move = async (message) => (await styled(import("./move.js"))).openMove(message);

/** @param {Message} message */
export const showReactors = async ({ id }) => (await styled(import("./reactors.js"))).openReactors(id);

/** @param {Message} message @param {string} name */
export function reactQuickly(message, name) {
  noteUse(name);
  toggleReaction(message, name);
}

/** @param {HTMLElement | null | undefined} anchor @param {Message} message */
export async function pickReaction(anchor, message) {
  const name = await pickEmoji(anchor ?? null, { anyName: true });
  if (name) react(message, name, true);
}

/** @param {Message} message */
export const copyLink = (message) => copyText(new URL(linkOf(message), location.href).href);

/** @param {Message} message */
export async function askToDelete(message) {
  const { confirmed } = await import("../ui/dialog.js");
  const text = t("Nobody can read it afterwards. This cannot be undone.");
  if (!await confirmed({ title: t("Delete this message?"), text, action: t("Delete"), danger: true })) return;
  deleteMessage(message);
}

/** Without a button, a long press has asked for it. @param {HTMLElement | null} button @param {Message} message @param {Reader} reader */
export async function openActions(button, message, reader) {
  if (message.deleted_at) return;
  const shortcuts = apps.peek() ?? Promise.race([loadApps(), sleep(SHORTCUTS_MS)]);
  const menus = await styled(import("./menus.js"));
  await shortcuts;
  menus.openMessageMenu(button, message, reader);
}
