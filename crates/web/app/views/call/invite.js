// Rings members of the conversation.

import { channelApi, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { isDirect, partnersOf } from "../../store/channels.js";
import { searchPeople } from "../../store/people.js";
import { openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { PeoplePicker, personLine } from "../ui/people-picker.js";
import { attempt, toast } from "../ui/toast.js";
import { people } from "./roster.js";

/** @param {string} key @param {string} user */
export const ringPath = (
  key,
  user,
) => /** @type {const} */ (`${channelApi(key)}/call/rings/${encodeURIComponent(user)}`);

/** @param {string} key @param {string[]} users */
async function ring(key, users) {
  await Promise.all(users.map((user) => request("PUT", ringPath(key, user))));
  toast(users.length ? t("It rings for them now.") : t("Everybody is here."));
}

/** @param {string} typed @param {AbortSignal} signal @param {string} [channel] */
async function matchMembers(typed, signal, channel) {
  const { users } = await searchPeople({ q: typed, channel, limit: 100 }, signal);
  return users.filter(({ member }) => member).map(({ handle }) => ({ value: handle, content: [personLine(handle)] }));
}

const present = () => people.peek().map(({ user }) => user);

/** @param {{ channel: string, close: () => void }} props */
function Invitation({ channel: key, close }) {
  const [chosen, setChosen] = useState(/** @type {string[]} */ ([]));
  return h(
    Form,
    { action: t("Ring"), cancel: close, disabled: !chosen.length, send: () => ring(key, chosen).then(close) },
    h(PeoplePicker, {
      label: t("Members of this channel"),
      chosen,
      onChange: setChosen,
      exclude: present(),
      channel: key,
      find: matchMembers,
      autofocus: true,
    }),
  );
}

/** @param {string} key */
export function openInvitation(key) {
  if (isDirect(key)) return attempt(ring(key, partnersOf(key).filter((user) => !present().includes(user))));
  return openDialog(
    { title: t("Invite to the call"), testid: "call-invitation" },
    (close) => h(Invitation, { channel: key, close }),
  );
}
