// Creates a channel: in a dialog, or on the first screen of an empty cluster.

import { ask, call, channelApi } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { labelOf, reloadChannel } from "../../store/channels.js";
import { join, openConversation } from "../../store/joined.js";
import { channelPath, go } from "../../store/router.js";
import { isShared } from "../../store/session.js";
import { openDialog } from "../ui/dialog.js";
import { Check, Field, Form } from "../ui/form.js";
import { attempt, problem, toast } from "../ui/toast.js";
import { channelName } from "./names.js";

/** Gives the key. A channel that exists is opened, and stays as it is. @param {string} name @param {string} purpose */
async function createPublic(name, purpose) {
  const answer = await ask("PUT", channelApi(name)).catch(() => null);
  if (!answer || answer.status >= 300) {
    throw Object.assign(new Error(problem(answer)), { code: answer?.status === 400 && "name" });
  }
  const key = answer.body.channel.name;
  if (answer.status === 201) await Promise.all([attempt(join(key)), describe(key, purpose)]);
  await reloadChannel(key);
  if (answer.status !== 201) toast(t("{channel} exists already.", { channel: labelOf(key) }));
  return key;
}

/** @param {string} title @param {string} purpose */
async function createPrivate(title, purpose) {
  const key = await openConversation([], title);
  await describe(key, purpose);
  return key;
}

/** The channel exists by now, so a refusal must not make the user create it again. @param {string} key @param {string} purpose */
const describe = (key, purpose) => purpose && attempt(call("PATCH", channelApi(key), { purpose }));

/** With a `suggestion`, the name may stay empty. @param {{ cancel?: () => void, suggestion?: string }} props */
export function NewChannel({ cancel, suggestion }) {
  const [typed, setTyped] = useState("");
  const [isPrivate, setPrivate] = useState(false);
  const wanted = typed.trim() || suggestion || "";
  const name = isPrivate ? wanted : channelName(wanted);
  const send = async (/** @type {Record<string, string>} */ { purpose = "" }) =>
    go(channelPath(await (isPrivate ? createPrivate : createPublic)(name, purpose.trim())));
  const rule = isPrivate ? t("Any words, in any script.") : t("Lower-case letters, digits and hyphens.");
  return h(
    Form,
    { testid: "new-channel", action: t("Create channel"), cancel, large: !cancel, blame: { name: "name" }, send },
    h(Field, {
      label: t("Name"),
      name: "name",
      icon: isPrivate ? "lock" : "hash",
      // deno-lint-ignore texts/untranslated
      placeholder: suggestion ?? "release-2",
      hint: name && name !== wanted ? t("The channel will be #{name}.", { name }) : rule,
      required: !suggestion,
      pattern: isPrivate || suggestion ? null : ".*[^#\\s].*",
      maxlength: 80,
      autocapitalize: "none",
      value: typed,
      onInput: (/** @type {any} */ event) => setTyped(event.target.value),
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
