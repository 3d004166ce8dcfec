// The commands that people know from Slack, and that take a text. They load when one runs.

import { t } from "../../lib/language.js";
import { labelOf, searchChannels } from "../../store/channels.js";
import { openConversation } from "../../store/joined.js";
import { send } from "../../store/outbox.js";
import { person } from "../../store/people.js";
import { channelPath, go } from "../../store/router.js";
import { me } from "../../store/session.js";
import { resolveNamesNow } from "../../store/typed-names.js";
import { escape } from "../../text/escape.js";
import { mentioned } from "../../text/plain.js";
import { openStatus, setStatusNow } from "../account/status.js";
import { changeChannel, joinChannel } from "../channels/actions.js";
import { showDetails } from "../conversation/ways.js";
import { filesOf } from "../files/drafts.js";
import { openNewMessage } from "../people/direct.js";
import { toast } from "../ui/toast.js";
/** @import { Place } from "../../store/drafts.js" */

/** Without a text, the details of the channel open. @param {string} key @param {string} words */
export async function setTopic(key, words) {
  if (!words) return void showDetails(key);
  await changeChannel(key, { topic: escape(words) });
  toast(t("The topic of {channel} is changed.", { channel: labelOf(key) }));
}

/** Opens the direct conversation with the person whom the text begins with, and sends the rest. @param {Place} place @param {string} words */
export async function writeTo(place, words) {
  if (!words) return void openNewMessage();
  // They would stay here, and go out with the next message.
  if (filesOf(place).length) throw new Error(t("Remove the files, and attach them in the direct conversation."));

  const { text, unknown } = await resolveNamesNow(escape(words));
  const [, name = "", rest] = text.match(/^(\S+)\s*(.*)$/s) ?? [];
  const [handle] = mentioned(name);
  if (!handle || unknown.includes(handle)) throw new Error(t('Begin with a person, such as "/msg @ada Hello".'));

  const channel = await openConversation([handle]);
  if (rest) send({ channel, text: rest });
  go(channelPath(channel));
}

/** Without a name, the list of channels opens. @param {string} words */
export async function joinByName(words) {
  if (!words) return go("/channels");
  const name = words.replace(/^#/, "").toLowerCase();
  const { channels } = await searchChannels({ q: name.slice(0, 80), limit: 5 });
  const found = channels.find((one) => (one.current_name ?? one.name) === name);
  if (!found) throw new Error(t("There is no public channel #{name}.", { name }));

  if (!await joinChannel(found.name)) return false;
  go(channelPath(found.name));
}

/** Another status is not replaced without a look at it. */
export async function toggleAway() {
  const [{ status }, away] = [person(me()), t("Away|status")];
  if (status && status !== away) openStatus();
  else await setStatusNow(status ? "clear" : away);
}
