// The dialogs that invite a guest, and that set a guest's channels and end.

import { get } from "../../api/client.js";
import { addDays, dayOf, today } from "../../lib/days.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { plural, t } from "../../lib/language.js";
import { lastMoment } from "../../lib/time.js";
import { nameOf } from "../../store/people.js";
import { session } from "../../store/session.js";
import { askAsAdmin } from "../account/password.js";
import { matchWithPrivate } from "../channels/matches.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { isDone, toast } from "../ui/toast.js";
import { ACCESS_DAYS, endOf } from "./access-end.js";
import { ChannelPicker } from "./channel-picker.js";
import { distinct, endSecrets, secretsField } from "./known-secrets.js";
import { showLink, userPath } from "./parts.js";
/** @import { FoundUser, KnownSecret, Removal } from "../../api/types.js" */

const ABOUT = t("A guest reads the whole history of the chosen channels, and sees no others.");
const NO_CHANNEL = t("Choose at least one channel from the list.");

/** @param {string} value */
const endField = (value) =>
  h(Field, {
    label: t("Access ends"),
    name: "ends_at",
    type: "date",
    value,
    min: today(),
    hint: t("Clear it for no end."),
  });

/** @param {string[]} chosen @param {(keys: string[]) => void} onChange */
const channelsField = (chosen, onChange) =>
  h(ChannelPicker, { label: t("Channels"), chosen, onChange, find: matchWithPrivate });

/** @param {{ close: () => void }} props */
function NewGuest({ close }) {
  const [channels, setChannels] = useState(/** @type {string[]} */ ([]));
  const send = async (/** @type {Record<string, string>} */ { email, handle, ends_at }) => {
    if (!channels.length) throw new Error(NO_CHANNEL);
    const who = { email: email?.trim(), handle: handle?.toLowerCase() };
    const response = await askAsAdmin("POST", "/v1/guests", { ...who, channels, ends_at: endOf(ends_at) });
    if (response.status !== 201) return response;
    close();
    showLink(response.body);
  };
  const who = session.value?.mail
    ? { label: t("Email address"), name: "email", inputmode: "email" }
    : { label: t("Username"), name: "handle", maxlength: 41 };
  return h(
    Form,
    { testid: "new-guest", action: t("Invite"), cancel: close, send, blame: { user_exists: who.name } },
    h("p", { class: "muted" }, ABOUT),
    h(
      "div",
      { class: "halves" },
      h(Field, { ...who, required: true, autocapitalize: "none" }),
      endField(addDays(today(), ACCESS_DAYS)),
    ),
    channelsField(channels, setChannels),
  );
}

export const inviteGuest = () =>
  openDialog({ title: t("Invite a guest"), class: "admin-dialog" }, (close) => h(NewGuest, { close })).closed;

/** @param {FoundUser} user @param {object} access */
const setAccess = ({ handle }, access) => askAsAdmin("PUT", `${userPath(handle)}/access`, access);

/** @param {{ user: FoundUser, secrets: KnownSecret[], close: () => void }} props */
function Access({ user, secrets, close }) {
  const isGuest = user.reach === "guest";
  const [channels, setChannels] = useState(isGuest ? user.details?.channels ?? [] : []);
  const lastDay = user.ends_at ? dayOf(lastMoment(user.ends_at)) : "";
  const hidden = isGuest ? user.details?.hidden_channels ?? 0 : 0;
  const send = async (/** @type {Record<string, string>} */ { ends_at, ...ticked }) => {
    if (!channels.length && !isGuest) throw new Error(NO_CHANNEL);
    // The end may have been set in another time zone.
    const end = ends_at === lastDay ? user.ends_at : endOf(ends_at);
    const response = await setAccess(user, { reach: "guest", channels, ends_at: end });
    if (response.status !== 200) return response;
    close();
    toast(isGuest ? t("The access is saved.") : t("{name} is now a guest.", { name: nameOf(user.handle) }));
    await endSecrets(secrets.filter(({ id }) => ticked[id]));
  };
  return h(
    Form,
    { testid: "guest-access", action: isGuest ? t("Save") : t("Make guest"), cancel: close, send },
    h(
      "p",
      { class: "muted" },
      ABOUT,
      !isGuest &&
        [
          " ",
          user.admin
            ? t("{name} leaves all other channels, and is no admin any more.", { name: nameOf(user.handle) })
            : t("{name} leaves all other channels.", { name: nameOf(user.handle) }),
        ],
    ),
    channelsField(channels, setChannels),
    hidden > 0 &&
      h(
        "p",
        { class: "meta" },
        plural(
          hidden,
          "The guest also stays in {count} conversation that you cannot see.",
          "The guest also stays in {count} conversations that you cannot see.",
        ),
      ),
    endField(isGuest ? lastDay : addDays(today(), ACCESS_DAYS)),
    secrets.length > 0 && secretsField(secrets, nameOf(user.handle)),
  );
}

/** Also makes a member a guest. @param {FoundUser} user */
export async function changeGuest(user) {
  /** @type {Removal | null} */
  const removal = user.reach === "guest" ? null : await get(`${userPath(user.handle)}/removal`);
  const secrets = distinct(removal?.secrets ?? []);
  const title = user.reach === "guest"
    ? t("Access of {name}", { name: nameOf(user.handle) })
    : t("Make {name} a guest", { name: nameOf(user.handle) });
  return openDialog({ title, class: "admin-dialog" }, (close) => h(Access, { user, secrets, close })).closed;
}

/** Gives whether a new end was saved. @param {FoundUser} user */
export async function extendGuest(user) {
  let isSaved = false;
  await openDialog(
    { title: t("Extend the access of {name}", { name: nameOf(user.handle) }), class: "narrow" },
    (close) => {
      const send = async (/** @type {Record<string, string>} */ { ends_at }) => {
        const response = await setAccess(user, { reach: "guest", ends_at: endOf(ends_at) });
        if (response.status !== 200) return response;
        isSaved = true;
        close();
        toast(t("The access is saved."));
      };
      const from = Math.max(Date.now(), user.ends_at ? lastMoment(user.ends_at) : 0);
      return h(
        Form,
        { testid: "extend-guest", action: t("Extend"), cancel: close, send },
        endField(addDays(dayOf(from), ACCESS_DAYS)),
      );
    },
  ).closed;
  return isSaved;
}

/** @param {FoundUser} user */
export async function makeMember(user) {
  const name = nameOf(user.handle);
  const text = t("A member can read all public channels, and sees all people. The access has no end.");
  if (!await confirmed({ title: t("Make {name} a member?", { name }), text, action: t("Make member") })) return;
  if (isDone(await setAccess(user, { reach: "team" }).catch(() => null))) toast(t("{name} is now a member.", { name }));
}
