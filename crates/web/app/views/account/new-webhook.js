// The form that creates a webhook, for admins and for members.

import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { labelOf } from "../../store/channels.js";
import { channelLine } from "../channels/matches.js";
import { Combobox } from "../ui/combobox.js";
import { Form } from "../ui/form.js";
/** @import { matchWithPrivate } from "../channels/matches.js" */
/** @import { askWithPassword } from "./password.js" */

/**
 * @param {object} props
 * @param {typeof matchWithPrivate} props.find the channels to choose from
 * @param {(key: string) => string} props.noteOf
 * @param {(key: string) => ReturnType<typeof askWithPassword>} props.create
 * @param {(address: { title: string, label: string, secret: string }) => void} props.onCreated
 * @param {() => void} props.close
 */
export function NewWebhook({ find, noteOf, create, onCreated, close }) {
  const [channel, setChannel] = useState("");
  const send = async () => {
    if (!channel) throw new Error(t("Choose a channel from the list first."));
    const response = await create(channel);
    if (response.status === 201) {
      close();
      const label = t("Anyone with this address can post to {channel}. You cannot see it again.", {
        channel: labelOf(channel),
      });
      onCreated({ title: t("Webhook URL"), label, secret: response.body.url });
    }
    return response;
  };

  const field = { label: t("Post to"), name: "channel", placeholder: channel ? "" : t("Type a channel's name") };
  return h(
    Form,
    { testid: "new-webhook", action: t("Create"), cancel: close, send },
    h(
      Combobox,
      { ...field, autofocus: true, find, onPick: setChannel, onErase: () => setChannel("") },
      channel && h("span", { class: "pick channel-pick" }, channelLine(channel)),
    ),
    h("p", { class: "meta" }, noteOf(channel)),
    h(
      "p",
      { class: "meta" },
      t("For GitHub, GitLab or Gitea, add the address under “Webhooks” in the repository's settings."),
    ),
  );
}
