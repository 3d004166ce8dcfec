// Sets or removes the secret with which a code host signs its requests to a webhook.

import { request, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { labelOf } from "../../store/channels.js";
import { confirmed, openDialog } from "../ui/dialog.js";
import { Field, Form, Secret } from "../ui/form.js";
import { attempt, toast } from "../ui/toast.js";
/** @import { Webhook } from "../../api/types.js" */

const SECRET_BYTES = 20;

/** @param {Webhook} webhook @param {() => void} onChange */
export function editSecret({ id, user, channel, has_secret }, onChange) {
  const path = withQuery(`/v1/webhooks/${id}/secret`, { user });
  const bytes = crypto.getRandomValues(new Uint8Array(SECRET_BYTES));
  const drawn = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  const label = t(
    "Enter this secret at GitHub, GitLab or Gitea, beside the webhook's address. You cannot see it again.",
  );

  openDialog({ title: t("New signing secret for {channel}", { channel: labelOf(channel) }) }, (close) => {
    const finish = (/** @type {string} */ message) => {
      close();
      toast(message);
      onChange();
    };
    const send = async (/** @type {Record<string, string>} */ { secret }) => {
      await request("PUT", path, { secret: secret.trim() || drawn });
      finish(t("The secret is saved."));
    };
    const remove = async () => {
      const text = t("The webhook’s address alone is then enough to post. The secret cannot be shown again.");
      if (!await confirmed({ title: t("Remove the secret?"), text, action: t("Remove"), danger: true })) return;
      if (await attempt(request("DELETE", path))) finish(t("The secret is removed."));
    };

    return h(
      Form,
      { testid: "webhook-secret", action: has_secret ? t("Replace the secret") : t("Save"), cancel: close, send },
      h(Secret, { label, secret: drawn }),
      h(Field, {
        label: t("Or paste a secret that you already have"),
        name: "secret",
        autocomplete: "off",
        autocapitalize: "none",
        spellcheck: false,
      }),
      h("p", { class: "meta" }, t("After you save, the webhook refuses every sender without the secret.")),
      has_secret &&
        h("div", null, h("button", { type: "button", class: "button s", onClick: remove }, t("Remove the secret"))),
    );
  });
}
