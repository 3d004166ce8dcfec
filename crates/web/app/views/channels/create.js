// Creates a channel: in a dialog, or on the first screen of an empty cluster.

import { ask, channelApi, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { labelOf, reloadChannel, titleOf } from "../../store/channels.js";
import { join, openConversation } from "../../store/joined.js";
import { channelPath, go } from "../../store/router.js";
import { isShared } from "../../store/session.js";
import { openDialog } from "../ui/dialog.js";
import { Check, Field, Form } from "../ui/form.js";
import { attempt, errorOf, toast } from "../ui/toast.js";
import { channelName, nameAndTitle } from "./names.js";

/**
 * Gives the key. A channel that exists is opened, and stays as it is.
 * @param {string} name @param {string} title or "" @param {string} purpose
 */
async function createPublic(name, title, purpose) {
  const response = await ask("PUT", channelApi(name)).catch(() => null);
  if (!response || response.status >= 300) {
    throw Object.assign(new Error(errorOf(response)), { code: response?.status === 400 && "name" });
  }
  const key = response.body.channel.name;
  if (response.status === 201) {
    await Promise.all([attempt(join(key)), describe(key, { title }), describe(key, { purpose })]);
  }
  await reloadChannel(key);
  // Different titles can give one name, and the user did not ask for the other channel.
  if (response.status !== 201 && title && titleOf(key) !== title) {
    throw Object.assign(new Error(t("Another channel has or had this name. Choose another one.")), { code: "name" });
  }
  if (response.status !== 201) toast(t("{channel} exists already.", { channel: labelOf(key) }));
  return key;
}

/** @param {string} title @param {string} purpose */
async function createPrivate(title, purpose) {
  const key = await openConversation([], title);
  await describe(key, { purpose });
  return key;
}

/**
 * The channel exists by now, so a refusal must not make the user create it again. A request changes only one field.
 * @param {string} key @param {{ title: string } | { purpose: string }} change
 */
const describe = (key, change) => Object.values(change)[0] && attempt(request("PATCH", channelApi(key), change));

/** With a `suggestion`, the name may stay empty. @param {{ cancel?: () => void, suggestion?: string }} props */
export function NewChannel({ cancel, suggestion }) {
  const [typed, setTyped] = useState("");
  const [isPrivate, setPrivate] = useState(false);
  const wanted = typed.trim() || suggestion || "";
  const [chosen, setChosen] = useState(/** @type {string | null} */ (null));
  const { name: derived, title } = isPrivate ? { name: wanted, title: "" } : nameAndTitle(wanted);
  const name = title && chosen !== null ? channelName(chosen) : derived;
  const send = async (/** @type {Record<string, string>} */ { purpose = "" }) =>
    go(
      channelPath(await (isPrivate ? createPrivate(name, purpose.trim()) : createPublic(name, title, purpose.trim()))),
    );
  const blame = { name: title ? "short_name" : "name" };
  const rule = isPrivate || title ? t("Any words, in any script.") : t("Lower-case letters, digits and hyphens.");
  return h(
    Form,
    { testid: "new-channel", action: t("Create channel"), cancel, large: !cancel, blame, send },
    h(Field, {
      label: t("Name"),
      name: "name",
      icon: isPrivate ? "lock" : "hash",
      // deno-lint-ignore texts/untranslated
      placeholder: suggestion ?? "release-2",
      hint: !title && name && name !== wanted ? t("The channel will be #{name}.", { name }) : rule,
      required: !suggestion,
      pattern: isPrivate || suggestion ? null : ".*[^#＃\\s].*",
      maxlength: 80,
      autocapitalize: "none",
      value: typed,
      onInput: (/** @type {any} */ event) => setTyped(event.target.value),
    }),
    title !== "" && h(Field, {
      label: t("Short name for links"),
      name: "short_name",
      icon: "hash",
      hint: t("Lower-case letters, digits and hyphens."),
      required: true,
      pattern: "[a-zA-Z0-9][a-zA-Z0-9_\\-]*",
      maxlength: 80,
      autocapitalize: "none",
      value: chosen ?? derived,
      onInput: (/** @type {any} */ event) => setChosen(event.target.value),
    }),
    cancel &&
      h(Field, {
        label: t("Description (optional)"),
        name: "purpose",
        placeholder: t("What is it about?"),
        maxlength: 250,
      }),
    isShared() && h(Check, {
      name: "private",
      label: t("Make private"),
      hint: t("Only the people who are added can find and read it."),
      checked: isPrivate,
      onChange: () => setPrivate(!isPrivate),
    }),
  );
}

export const openCreateChannel = () =>
  openDialog({ title: t("Create a channel") }, (cancel) => h(NewChannel, { cancel }));
