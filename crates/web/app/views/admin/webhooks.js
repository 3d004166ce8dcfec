// The tab with the webhooks: lists, creates and revokes them.

import { get, request, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { showDay } from "../../lib/time.js";
import { isPrivate, labelOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";
import { NewWebhook } from "../account/new-webhook.js";
import { askAsAdmin } from "../account/password.js";
import { showSecret } from "../account/secret.js";
import { channelLine, matchWithPrivate } from "../channels/matches.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { More, usePages } from "../ui/pages.js";
import { Empty } from "../ui/screen.js";
import { attempt, toast } from "../ui/toast.js";
import { actionsColumn, AdminTable, column, Lead, wideColumn } from "./parts.js";
import { editSecret } from "./webhook-secret.js";
/** @import { Webhook, WebhookList } from "../../api/types.js" */

/** @param {() => void} reload */
const openNew = (reload) =>
  openDialog({ title: t("New webhook") }, (close) =>
    h(NewWebhook, {
      find: matchWithPrivate,
      noteOf: (key) =>
        isPrivate(key)
          ? t("The account “webhook” joins this private channel. The webhook can post only there.")
          : t("A message can also name another public channel."),
      create: (key) => askAsAdmin("POST", "/v1/webhooks", { channel: `#${key}` }),
      onCreated(address) {
        reload();
        showSecret(address);
      },
      close,
    }));

/** @param {{ webhook: Webhook, onChange: () => void }} props */
function Row({ webhook, onChange }) {
  const { id, user, channel, created_at, created_by, used_at, has_secret } = webhook;
  const signing = { type: "button", class: "button s", onClick: () => editSecret(webhook, onChange) };
  const revoke = async () => {
    const title = t("Revoke the webhook for {channel}?", { channel: labelOf(channel) });
    const text = t("Programs that use its address can no longer post. Their messages stay.");
    if (!await confirmed({ title, text, action: t("Revoke"), danger: true })) return;
    if (await attempt(request("DELETE", withQuery(`/v1/webhooks/${id}`, { user })))) {
      toast(t("The webhook is revoked."));
    }
    onChange();
  };
  return h(
    "tr",
    { "data-testid": "webhook", "data-id": id },
    h("td", null, channelLine(channel)),
    h("td", { class: "wide-only cut" }, h("bdi", null, nameOf(user))),
    h("td", { class: "wide-only cut" }, created_by ? h("bdi", null, nameOf(created_by)) : "–"),
    h("td", { class: "wide-only" }, showDay(created_at)),
    h("td", { class: "wide-only" }, used_at ? showDay(used_at) : t("Never")),
    h("td", null, h("button", signing, has_secret ? t("Change") : t("Set up"))),
    h("td", { class: "actions" }, h("button", { type: "button", class: "button s", onClick: revoke }, t("Revoke"))),
  );
}

export function Webhooks() {
  const list = usePages("", async (cursor, signal) => {
    /** @type {WebhookList} */
    const { webhooks, next } = await get(withQuery("/v1/webhooks", { cursor }), { signal });
    return { items: webhooks, next };
  });
  const create = () => openNew(list.reload);
  const columns = [
    column(t("Channel")),
    wideColumn(t("Posts as"), "narrow"),
    wideColumn(t("Created by"), "narrow"),
    wideColumn(t("Created"), "narrow"),
    wideColumn(t("Last used"), "narrow"),
    column(t("Signature"), "short"),
    actionsColumn(),
  ];
  const rows = list.items.map((webhook) => h(Row, { key: webhook.id, webhook, onChange: list.reload }));
  const text = t("Create one for your alerts or your build server.");
  return [
    h(
      Lead,
      {
        icon: "pulse",
        title: t("Incoming webhooks"),
        text: t("Programs post to a secret address, as they do with Slack."),
      },
      h("button", { type: "button", class: "button primary", onClick: create }, icon("plus"), t("New webhook")),
    ),
    rows.length > 0 && h(AdminTable, { label: t("Webhooks"), columns }, rows),
    list.isEmpty && h(Empty, { icon: "link", title: t("No webhooks yet"), text }),
    h(More, { list }),
  ];
}
