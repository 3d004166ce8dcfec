// The tab with the webhooks: lists, creates and revokes them.

import { call, get, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { showDay } from "../../lib/time.js";
import { isPrivate, labelOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { askAsAdmin } from "../account/password.js";
import { Combobox } from "../ui/combobox.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Form } from "../ui/form.js";
import { More, usePages } from "../ui/pages.js";
import { Empty } from "../ui/screen.js";
import { attempt, toast } from "../ui/toast.js";
import { matchWithPrivate } from "./channel-picker.js";
import { actionsColumn, AdminTable, channelLine, column, Lead, showSecret } from "./parts.js";
/** @import { Webhook, WebhookList } from "../../api/types.js" */

/** @param {{ close: () => void, onCreated: () => void }} props */
function NewWebhook({ close, onCreated }) {
  const [channel, setChannel] = useState("");
  const send = async () => {
    if (!channel) throw new Error("Choose a channel from the list first.");
    const answer = await askAsAdmin("POST", "/v1/webhooks", { channel });
    if (answer.status === 201) {
      close();
      onCreated();
      const label = `Anyone with this address can post to ${labelOf(channel)}. You cannot see it again.`;
      showSecret({ title: "Webhook address", label, secret: answer.body.url });
    }
    return answer;
  };
  const field = { label: "Post to", name: "channel", placeholder: channel ? "" : "Type a channel's name" };
  const note = isPrivate(channel)
    ? "The account “webhook” joins this private channel. The webhook can post only there."
    : "A message can also name another public channel.";
  return h(
    Form,
    { testid: "new-webhook", action: "Create", cancel: close, send },
    h(
      Combobox,
      { ...field, autofocus: true, find: matchWithPrivate, onPick: setChannel, onErase: () => setChannel("") },
      channel && h("span", { class: "pick admin-pick" }, channelLine(channel)),
    ),
    h("p", { class: "meta" }, note),
  );
}

/** @param {{ webhook: Webhook, onChange: () => void }} props */
function Row({ webhook: { id, user, channel, created_at, created_by, used_at }, onChange }) {
  const revoke = async () => {
    const title = `Revoke the webhook for ${labelOf(channel)}?`;
    const text = "Programs that use its address can no longer post. Their messages stay.";
    if (!await confirmed({ title, text, action: "Revoke", danger: true })) return;
    if (await attempt(call("DELETE", withQuery(`/v1/webhooks/${id}`, { user })))) toast("The webhook is revoked.");
    onChange();
  };
  return h(
    "tr",
    { "data-testid": "webhook", "data-id": id },
    h("td", null, channelLine(channel)),
    h("td", { class: "wide-only cut" }, h("bdi", null, nameOf(user))),
    h("td", { class: "wide-only cut" }, created_by ? h("bdi", null, nameOf(created_by)) : "–"),
    h("td", { class: "wide-only" }, showDay(created_at)),
    h("td", null, used_at ? showDay(used_at) : "Never"),
    h("td", { class: "actions" }, h("button", { type: "button", class: "button s", onClick: revoke }, "Revoke")),
  );
}

export function Webhooks() {
  const list = usePages("", async (cursor, signal) => {
    /** @type {WebhookList} */
    const { webhooks, next } = await get(withQuery("/v1/webhooks", { cursor }), { signal });
    return { items: webhooks, next };
  });
  const create = () =>
    openDialog({ title: "New webhook" }, (close) => h(NewWebhook, { close, onCreated: list.reload }));
  const columns = [
    column("Channel"),
    column("Posts as", "short wide-only"),
    column("Created by", "short wide-only"),
    column("Created", "short wide-only"),
    column("Last used", "short"),
    actionsColumn(),
  ];
  const rows = list.items.map((webhook) => h(Row, { key: webhook.id, webhook, onChange: list.reload }));
  const text = "Create one for your alerts or your build server.";
  return [
    h(
      Lead,
      { icon: "pulse", title: "Incoming webhooks", text: "Programs post to a secret address, as they do with Slack." },
      h("button", { type: "button", class: "button primary", onClick: create }, icon("plus"), "New webhook"),
    ),
    rows.length > 0 && h(AdminTable, { label: "Webhooks", columns }, rows),
    list.isEmpty && h(Empty, { icon: "link", title: "No webhooks yet", text }),
    h(More, { list }),
  ];
}
