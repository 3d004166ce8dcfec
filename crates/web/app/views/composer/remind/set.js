// Finds the conversation of a reminder, and sets the reminder.

import { channelApi, get } from "../../../api/client.js";
import { t } from "../../../lib/language.js";
import { isDirect, labelOf, learnChannel, titleOf } from "../../../store/channels.js";
import { joined, openConversation } from "../../../store/joined.js";
import { remindOf } from "../../../store/later.js";
import { searchPeople } from "../../../store/people.js";
import { me } from "../../../store/session.js";
import { resolveNamesNow, warnOfUnknown } from "../../../store/typed-names.js";
import { warnOfUnnotified } from "../../../store/unreached.js";
import { escape } from "../../../text/escape.js";
import { showOccurrences } from "../../times/when.js";
import { toast } from "../../ui/toast.js";
import { mayNotifyAll } from "../outgoing.js";

/** @param {string} name */
const notFound = (name) => new Error(t("{name} is no person or channel here. Check the name.", { name }));

/** A private channel has only a title, which another channel may share. @param {string} name */
async function channelNamed(name) {
  const isNamed = (/** @type {string} */ key) =>
    !isDirect(key) && titleOf(key).toLowerCase().replaceAll(" ", "-") === name;
  const [own, other] = [...joined.peek()].filter(isNamed);
  if (other) throw new Error(t("Several channels have this name. Open the right one, and send /remind alone."));
  if (own) return own;

  const { channel } = await get(channelApi(name)).catch((error) => {
    throw error.status === 400 || error.status === 404 ? notFound(`#${name}`) : error;
  });
  learnChannel(channel);
  return channel.name;
}

/** Gives none for the user's own name. @param {string} target "@ada" or "#general" @returns {Promise<string | undefined>} */
export async function conversationOf(target) {
  const name = target.slice(1).toLowerCase();
  if (target.startsWith("#")) return channelNamed(name);
  if (name === me()) return;

  const { users } = await searchPeople({ names: name });
  if (!users.some(({ handle }) => handle === name)) throw notFound(target);
  return openConversation([name]);
}

/** Takes the text as it was typed. Gives false if the user has changed their mind. @param {Parameters<typeof remindOf>[0]} reminder */
export async function setReminder(reminder) {
  const { channel, text: typed } = reminder;
  if (channel && !await mayNotifyAll({ channel }, typed, false)) return false;

  const { text, unknown } = channel ? await resolveNamesNow(escape(typed)) : { text: escape(typed), unknown: [] };
  await remindOf({ ...reminder, text });

  const when = [showOccurrences(reminder), channel && labelOf(channel)].filter(Boolean).join(" · ");
  toast(t("Reminder set: {when}", { when }));
  warnOfUnknown(unknown);
  if (channel) warnOfUnnotified(channel, text);
  return true;
}
