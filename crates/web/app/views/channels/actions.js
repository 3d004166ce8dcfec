// Changes a channel, archives it, deletes it and leaves it. A step that is hard to undo asks first.

import { channelApi, request } from "../../api/client.js";
import { t } from "../../lib/language.js";
import { isPrivate, labelOf, reloadChannel } from "../../store/channels.js";
import { join, leave, setClosed, setJoined } from "../../store/joined.js";
import { channelPath, go, openChannel } from "../../store/router.js";
import { skipUnread } from "../../store/inbox.js";
import { confirmed } from "../ui/dialog.js";
import { attempt, toast } from "../ui/toast.js";
import { whatIsCutOff } from "./senders.js";

/** The server takes one change at a time. It throws an `ApiError`. @param {string} key @param {object} change */
export async function changeChannel(key, change) {
  await request("PATCH", channelApi(key), change);
  await reloadChannel(key);
}

/** @param {string} key */
async function mayArchive(key) {
  const text = t("Nobody can write here until it is unarchived. Its messages stay, and search finds them.");
  return confirmed({
    title: t("Archive {channel}?", { channel: labelOf(key) }),
    text: [text, " ", await whatIsCutOff(key)],
    action: t("Archive"),
    danger: true,
  });
}

/** Whether it was done. @param {string} key @param {boolean} archived */
export const setArchived = async (key, archived) =>
  (!archived || await mayArchive(key)) && attempt(changeChannel(key, { archived }));

/** Whether it was done. @param {string} key */
export async function makePrivate(key) {
  const isSure = await confirmed({
    title: t("Make {channel} private?", { channel: labelOf(key) }),
    text: t(
      "Only its members will see the channel, with all its messages and files. Everybody else loses it at once, and so do apps that were not added. It cannot become public again.",
    ),
    action: t("Make private"),
    danger: true,
  });
  return isSure && attempt(changeChannel(key, { private: true }));
}

/** Whether it was done. @param {string} key */
export const restoreChannel = (key) => attempt(request("POST", `${channelApi(key)}/restore`));

/** Whether it was done. @param {string} key */
export async function deleteChannel(key) {
  const channel = labelOf(key);
  const text = t(
    "The channel disappears for everybody, with all its messages and files. An admin can restore it for 30 days. After that it is erased for good.",
  );
  const isSure = await confirmed({
    title: t("Delete {channel}?", { channel }),
    text: [text, " ", await whatIsCutOff(key)],
    action: t("Delete channel"),
    danger: true,
  });
  if (!isSure || !await attempt(request("POST", `${channelApi(key)}/delete`))) return false;

  // The event may come later, and the path "/" would lead back to this channel.
  setJoined(key, false);
  if (openChannel() === key) go("/");
  toast(t("{channel} is deleted.", { channel }), { undo: () => restoreChannel(key) });
  return true;
}

/** Whether it was done. @param {string} key */
export async function leaveChannel(key) {
  const text = t("This channel is private. Only a member can add you again.");
  if (
    isPrivate(key) &&
    !await confirmed({
      title: t("Leave {channel}?", { channel: labelOf(key) }),
      text,
      action: t("Leave"),
      danger: true,
    })
  ) {
    return false;
  }
  const isLeft = await attempt(leave(key));
  if (isLeft && openChannel() === key) go("/");
  return isLeft;
}

/** The messages from before the user came are not unread. @param {string} key */
export const joinChannel = (key) => attempt(join(key).then(() => skipUnread(key)));

/** Takes a direct conversation out of the sidebar, and offers to undo that. @param {string} key */
export async function closeConversation(key) {
  const wasOpen = openChannel() === key;
  const undo = async () => await attempt(setClosed(key, false)) && wasOpen && go(channelPath(key));

  const closed = attempt(setClosed(key, true));
  if (wasOpen) go("/");
  if (await closed) toast(t("The conversation is closed."), { undo });
}
